package io.kvcluster.operator.console;

import com.google.common.hash.Hashing;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The web console as a single HTML document with inline style and script. Its Content-Security-Policy allows only that
 * script, by hash, and only connections to this server.
 */
record Page(byte[] html, String policy) {
    /** The Content-Security-Policy of all other responses. */
    static final String DENY_ALL_POLICY = "default-src 'none'; frame-ancestors 'none'";

    static Page load() {
        String style = text("console.css");
        String script = Stream.of("text.js", "answers.js", "charts.js", "console.js")
                .map(Page::text)
                .collect(Collectors.joining("\n"));
        String html = text("console.html").replace("/*style*/", style).replace("/*script*/", script);
        String policy = DENY_ALL_POLICY + "; base-uri 'none'; form-action 'none'; connect-src 'self'; img-src data:"
                + "; style-src '" + hash(style) + "'; script-src '" + hash(script) + "'";
        return new Page(html.getBytes(StandardCharsets.UTF_8), policy);
    }

    ConsoleResponse answer() {
        return ConsoleResponse.text("text/html; charset=utf-8", html).with("Content-Security-Policy", policy);
    }

    static byte[] resource(String name) {
        try (InputStream in = Page.class.getResourceAsStream(name)) {
            if (in == null) {
                throw new IllegalStateException("resource " + name + " not found next to " + Page.class);
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException("failed to read resource " + name, e);
        }
    }

    private static String text(String resource) {
        return new String(resource(resource), StandardCharsets.UTF_8);
    }

    private static String hash(String text) {
        byte[] hash = Hashing.sha256().hashString(text, StandardCharsets.UTF_8).asBytes();
        return "sha256-" + Base64.getEncoder().encodeToString(hash);
    }
}
