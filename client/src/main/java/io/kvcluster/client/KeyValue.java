package io.kvcluster.client;

import com.google.protobuf.ByteString;

/**
 * A key and its value, from a prefix read.
 *
 * @param reading the result of a read at quorum; its outcome is {@link GetOutcome.Found}, whose {@link ServedBy} may be
 *     empty
 */
public record KeyValue(ByteString key, Reading reading) implements KeyReading {
    public KeyValue {
        reading.requireFound();
    }
}
