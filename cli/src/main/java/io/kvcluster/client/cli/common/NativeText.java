package io.kvcluster.client.cli.common;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Carries the bytes of an argument or environment variable in a string, even if the locale cannot decode them. */
public final class NativeText {
    /** An undecodable byte becomes an unpaired surrogate, which no decoder produces. */
    private static final int ESCAPE = 0xdc00;

    private NativeText() {}

    /** The locale's charset, or UTF-8 instead of ASCII. */
    public static Charset charset() {
        Charset locale = Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"), StandardCharsets.UTF_8);
        return locale.equals(StandardCharsets.US_ASCII) ? StandardCharsets.UTF_8 : locale;
    }

    public static String decode(byte[] bytes) {
        String text = new String(bytes, charset());
        if (Arrays.equals(text.getBytes(charset()), bytes)) {
            return text;
        }
        StringBuilder escaped = new StringBuilder();
        for (byte each : bytes) {
            escaped.append((char) (each >= 0 ? each : ESCAPE + Byte.toUnsignedInt(each)));
        }
        return escaped.toString();
    }

    /** Returns false if {@link #decode} has escaped bytes in this string. */
    public static boolean isText(String word) {
        return word.codePoints().noneMatch(point -> (point & ~0xff) == ESCAPE);
    }

    public static byte[] encode(String word) {
        if (isText(word)) {
            return word.getBytes(charset());
        }
        byte[] bytes = new byte[word.length()];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) word.charAt(i);
        }
        return bytes;
    }
}
