package io.kvcluster.e2e.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.kvcluster.security.InvalidSecurityFileException;
import io.kvcluster.security.Pem;
import io.kvcluster.security.Token;
import java.math.BigInteger;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Searches text for known tokens and private keys in their usual encodings, and for the markers of unknown ones. */
public final class SecretSearch {
    private static final Pattern MARKERS =
            Pattern.compile("kvt_[\\w-]{20}|BEGIN [A-Z ]*PRIVATE KEY|eyJ[\\w-]{10,}\\.eyJ");
    /** A fragment of this length reveals enough to count as a leak. */
    private static final int FRAGMENT_LENGTH = 24;

    /** The name of the secret, by the text that reveals it. */
    private final Map<String, String> needles = new HashMap<>();

    public void add(String name, Token token) {
        String text = token.reveal();
        addText(name, text.substring(text.length() - FRAGMENT_LENGTH));
    }

    /** Adds the tokens and private keys among the files of a Secret. */
    public void addFiles(String secret, Map<String, String> files) {
        files.forEach((file, content) -> {
            try {
                if (file.endsWith("token")) {
                    add(secret + "/" + file, Token.parse(file, content));
                } else if (file.endsWith(".key")) {
                    add(secret + "/" + file, Pem.privateKey(file, content));
                }
            } catch (InvalidSecurityFileException e) {
                throw new AssertionError("invalid file in the Secret " + secret, e);
            }
        });
    }

    private void add(String name, PrivateKey key) {
        BigInteger scalar = ((ECPrivateKey) key).getS();
        byte[] bytes = scalar.toByteArray();
        byte[] fragment = Arrays.copyOfRange(bytes, bytes.length - FRAGMENT_LENGTH, bytes.length);
        needles.put(scalar.toString(), name);
        needles.put(HexFormat.of().formatHex(fragment), name);
        needles.put(new String(fragment, ISO_8859_1), name);
        // The body of a PEM file, which a Secret encodes again.
        base64Forms(fragment).forEach(form -> addText(name, form));
        // A line break interrupts that form in the file itself.
        Pem.write(key).lines().filter(line -> !line.startsWith("-")).skip(1).forEach(line -> addText(name, line));
    }

    private void addText(String name, String text) {
        needles.put(text, name);
        base64Forms(text.getBytes(ISO_8859_1)).forEach(form -> needles.put(form, name));
    }

    /** Returns the characters that the bytes become inside a longer Base64 text, for each of the three alignments. */
    private static List<String> base64Forms(byte[] bytes) {
        return IntStream.range(0, 3)
                .mapToObj(from -> Base64.getEncoder()
                        .encodeToString(Arrays.copyOfRange(bytes, from, from + (bytes.length - from) / 3 * 3)))
                .toList();
    }

    /** Returns the names of the secrets in the text, but never their content. */
    public Set<String> find(String text) {
        Set<String> found = new TreeSet<>();
        needles.forEach((needle, name) -> {
            if (text.contains(needle)) {
                found.add(name);
            }
        });
        MARKERS.matcher(text)
                .results()
                .forEach(marker ->
                        found.add("text that starts with " + marker.group().substring(0, 4)));
        return found;
    }
}
