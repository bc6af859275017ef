package io.kvcluster.node.peer;

import com.google.protobuf.ByteString;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.MessageBytes;
import io.kvcluster.node.version.Actor;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.MalformedRecordException;
import io.kvcluster.node.version.RecordCodec;

/**
 * Decodes values in messages from other stores. A peer with a different release, faulty memory or a bug must not crash
 * this node, so a malformed response is treated as a rejection.
 */
public final class Received {
    private Received() {}

    /**
     * Returns the bytes, without copying if they fill their backing array, as received bytes do. The caller must not
     * modify the array.
     */
    public static byte[] bytes(ByteString arrived) {
        return MessageBytes.of(arrived).whole();
    }

    /** Decodes a record without copying. The record keeps the received buffer in memory. */
    public static KeyRecord record(ByteString arrived) throws UnreadableException {
        MessageBytes bytes = MessageBytes.of(arrived);
        return record(bytes.array(), bytes.start(), arrived.size());
    }

    public static KeyRecord record(byte[] bytes) throws UnreadableException {
        return record(bytes, 0, bytes.length);
    }

    private static KeyRecord record(byte[] bytes, int start, int length) throws UnreadableException {
        try {
            return RecordCodec.decode(bytes, start, length);
        } catch (MalformedRecordException bad) {
            throw new UnreadableException("invalid record of " + length + " bytes: " + bad.getMessage(), bad);
        }
    }

    public static Dot dot(io.kvcluster.proto.peer.Dot dot) throws UnreadableException {
        try {
            return new Dot(dot.getHlc(), new Actor(dot.getStore(), dot.getIncarnation()));
        } catch (IllegalArgumentException bad) {
            throw new UnreadableException("invalid dot: " + bad.getMessage(), bad);
        }
    }

    public static Key key(ByteString bytes) throws UnreadableException {
        try {
            return Key.of(bytes(bytes));
        } catch (IllegalArgumentException bad) {
            throw new UnreadableException("invalid key: " + bad.getMessage(), bad);
        }
    }
}
