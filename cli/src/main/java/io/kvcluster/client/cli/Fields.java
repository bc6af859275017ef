package io.kvcluster.client.cli;

import com.google.protobuf.ByteString;
import io.kvcluster.client.bulk.KeyText;
import java.util.HexFormat;

/** Formats keys and values as the tab-separated fields of a line. */
final class Fields {
    private Fields() {}

    /** Escapes backslashes and control characters. Bytes that are not UTF-8 appear as base64 with a marker. */
    static String of(ByteString bytes) {
        String text = KeyText.of(bytes);
        StringBuilder field = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '\\' -> field.append("\\\\");
                case '\n' -> field.append("\\n");
                case '\r' -> field.append("\\r");
                case '\t' -> field.append("\\t");
                default -> {
                    if (Character.isISOControl(c)) {
                        field.append("\\u").append(HexFormat.of().toHexDigits(c));
                    } else {
                        field.append(c);
                    }
                }
            }
        }
        return field.toString();
    }
}
