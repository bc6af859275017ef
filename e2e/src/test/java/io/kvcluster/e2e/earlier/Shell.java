package io.kvcluster.e2e.earlier;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Stream;

/** Runs the {@code kv} command of one release. */
public record Shell(Release release, String servers) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The exit code and output of a command. */
    public record CommandResult(int code, String out, String err) {
        public JsonNode json() {
            try {
                return JSON.readTree(out);
            } catch (IOException e) {
                throw new UncheckedIOException("no JSON: " + this, e);
            }
        }
    }

    public CommandResult run(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        String[] whole = Stream.concat(Stream.of(arguments), Stream.of("--server", servers))
                .toArray(String[]::new);
        try {
            int code = release.kv().run(new PrintWriter(out), new PrintWriter(err), whole);
            return new CommandResult(code, out.toString(), err.toString());
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(release.name() + " kv " + List.of(arguments), e);
        }
    }

    /** Runs a command and asserts that it succeeds. */
    public CommandResult runSuccessfully(String... arguments) {
        CommandResult ended = run(arguments);
        assertThat(ended.code())
                .as("kv of %s: %s: %s", release.name(), List.of(arguments), ended)
                .isZero();
        return ended;
    }
}
