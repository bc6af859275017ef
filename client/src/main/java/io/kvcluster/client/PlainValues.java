package io.kvcluster.client;

import com.google.common.base.Utf8;
import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/** Converts the arguments and results of {@link Kv}. No conversion loses information silently. */
final class PlainValues {
    private PlainValues() {}

    /** @throws IllegalArgumentException if the text has an unpaired surrogate, which UTF-8 would store as "?" */
    static ByteString encode(String text) {
        int unused = Utf8.encodedLength(text);
        return ByteString.copyFromUtf8(text);
    }

    /** @throws KvException unless the value is UTF-8 */
    static String decode(ByteString value) {
        if (!value.isValidUtf8()) {
            throw new KvException(
                    ClientReason.NOT_TEXT.name(), "the value is not valid UTF-8; read it with getBytes", false);
        }
        return value.toStringUtf8();
    }

    /** Keeps the order of the entries. */
    static Map<String, String> decode(Iterable<Map.Entry<ByteString, ByteString>> entries) {
        Map<String, String> texts = new LinkedHashMap<>();
        for (Map.Entry<ByteString, ByteString> entry : entries) {
            if (!entry.getKey().isValidUtf8() || !entry.getValue().isValidUtf8()) {
                throw new KvException(
                        ClientReason.NOT_TEXT.name(),
                        "the key '" + TextFormat.escapeBytes(entry.getKey()) + "' or its value is not valid UTF-8",
                        false);
            }
            texts.put(entry.getKey().toStringUtf8(), entry.getValue().toStringUtf8());
        }
        return Collections.unmodifiableMap(texts);
    }

    /** {@link KvClient} takes zero as no expiry, which a caller that has computed a remaining time does not want. */
    static Duration ttl(Duration ttl) {
        if (ttl.toMillis() < 1 || ttl.compareTo(RequestOptions.MAX_TTL) > 0) {
            throw new IllegalArgumentException("ttl is " + ttl + ", but must be between 1 ms and ten years");
        }
        return ttl;
    }
}
