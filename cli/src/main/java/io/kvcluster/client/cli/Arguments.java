package io.kvcluster.client.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.kvcluster.client.cli.common.NativeText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * The JVM replaces each byte of an argument that the locale cannot decode with U+FFFD, so two different keys could
 * become the same key.
 */
final class Arguments {
    private Arguments() {}

    /** @throws IllegalArgumentException if an argument has U+FFFD, except for {@code kv lock} on Linux */
    static String[] exact(String[] decoded) {
        for (int i = 0; i < decoded.length; i++) {
            if (decoded[i].contains("\ufffd")) {
                IllegalArgumentException invalid = new IllegalArgumentException("argument " + (i + 1) + " ("
                        + decoded[i] + ") has U+FFFD, or bytes that the locale cannot decode."
                        + " Set LC_ALL=C.UTF-8, or use --base64 for binary keys and values");
                if (!decoded[0].equals("lock")) {
                    throw invalid;
                }
                // kv lock passes any bytes to its command, and validates its own arguments.
                try {
                    return last(decoded.length, Files.readString(Path.of("/proc/self/cmdline"), ISO_8859_1));
                } catch (IOException notLinux) {
                    throw invalid;
                }
            }
        }
        return decoded;
    }

    /** @param cmdline the bytes of NUL-terminated words */
    static String[] last(int count, String cmdline) {
        String[] words = cmdline.split("\0", -1);
        return Arrays.stream(words, words.length - 1 - count, words.length - 1)
                .map(word -> NativeText.decode(word.getBytes(ISO_8859_1)))
                .toArray(String[]::new);
    }
}
