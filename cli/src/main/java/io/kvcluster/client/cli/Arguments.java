package io.kvcluster.client.cli;

import io.kvcluster.client.cli.common.NativeText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * Recovers the exact command-line arguments from {@code /proc}. The JVM decodes arguments with the locale's charset and
 * replaces each undecodable byte with U+FFFD. Without a locale (cron, containers), two different keys could therefore
 * become the same key.
 */
final class Arguments {
    private static final Path CMDLINE = Path.of("/proc/self/cmdline");

    private Arguments() {}

    /** @throws IllegalArgumentException if an argument is not valid in the locale's charset, except for {@code kv lock} */
    static String[] exact(String[] decoded) {
        return exact(decoded, readCmdline(), NativeText.charset());
    }

    /**
     * @param cmdline the whole command line as NUL-terminated words; empty if unavailable
     * @param locale the locale's charset; US-ASCII is treated as UTF-8
     */
    static String[] exact(String[] decoded, byte[] cmdline, Charset locale) {
        List<byte[]> words = words(cmdline);
        String[] exact = new String[decoded.length];
        for (int i = 0; i < decoded.length; i++) {
            if (words.size() >= decoded.length) {
                byte[] word = words.get(words.size() - decoded.length + i);
                // kv lock passes any bytes to its command, and validates its own arguments.
                exact[i] = decoded[0].equals("lock")
                        ? NativeText.decode(word)
                        : decode(word, locale.equals(StandardCharsets.US_ASCII) ? StandardCharsets.UTF_8 : locale, i);
            } else if (decoded[i].indexOf('\ufffd') >= 0) {
                throw new IllegalArgumentException("argument " + (i + 1) + " (" + decoded[i]
                        + ") has characters that the locale cannot decode: set LC_ALL=C.UTF-8, or use --base64");
            } else {
                exact[i] = decoded[i];
            }
        }
        return exact;
    }

    private static String decode(byte[] word, Charset charset, int index) {
        try {
            return charset.newDecoder().decode(ByteBuffer.wrap(word)).toString();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException(
                    "argument " + (index + 1) + " is not valid " + charset + ": its bytes are "
                            + HexFormat.of().formatHex(word) + ". Use --base64 for binary keys and values",
                    e);
        }
    }

    private static List<byte[]> words(byte[] cmdline) {
        List<byte[]> words = new ArrayList<>();
        int begin = 0;
        for (int i = 0; i < cmdline.length; i++) {
            if (cmdline[i] == 0) {
                words.add(java.util.Arrays.copyOfRange(cmdline, begin, i));
                begin = i + 1;
            }
        }
        return words;
    }

    private static byte[] readCmdline() {
        try {
            return Files.readAllBytes(CMDLINE);
        } catch (IOException notLinux) {
            return new byte[0];
        }
    }
}
