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
public final class PeerValueDecoder {
    private PeerValueDecoder() {}

    /**
     * Returns the bytes, without copying if they fill their backing array, as received bytes do. The caller must not
     * modify the array.
     */
    public static byte[] bytes(ByteString received) {
        return MessageBytes.of(received).toArray();
    }

    /** Decodes a record without copying. The record keeps the received buffer in memory. */
    public static KeyRecord record(ByteString received) throws MalformedMessageException {
        MessageBytes bytes = MessageBytes.of(received);
        return record(bytes.array(), bytes.start(), received.size());
    }

    public static KeyRecord record(byte[] bytes) throws MalformedMessageException {
        return record(bytes, 0, bytes.length);
    }

    private static KeyRecord record(byte[] bytes, int start, int length) throws MalformedMessageException {
        try {
            return RecordCodec.decode(bytes, start, length);
        } catch (MalformedRecordException bad) {
            throw new MalformedMessageException("invalid record of " + length + " bytes: " + bad.getMessage(), bad);
        }
    }

    public static Dot dot(io.kvcluster.proto.peer.Dot dot) throws MalformedMessageException {
        try {
            return new Dot(dot.getHlc(), new Actor(dot.getStore(), dot.getIncarnation()));
        } catch (IllegalArgumentException bad) {
            throw new MalformedMessageException("invalid dot: " + bad.getMessage(), bad);
        }
    }

    public static Key key(ByteString bytes) throws MalformedMessageException {
        try {
            return Key.of(bytes(bytes));
        } catch (IllegalArgumentException bad) {
            throw new MalformedMessageException("invalid key: " + bad.getMessage(), bad);
        }
    }
}
