package io.kvcluster.node.storage.hints;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.storage.log.StoredEntry;
import java.nio.ByteBuffer;

/**
 * Encodes and decodes the payloads of hint entries.
 *
 * <p>{@link HintType#HINT}: u64 target store ID, u16 key length, key, record bytes.
 *
 * <p>{@link HintType#HINT_DONE}: u64 target store ID, u64 LSN up to which hints are acknowledged. It applies only to
 * hints with LSNs below the entry's own.
 */
final class HintPayload {
    static final int PREFIX_BYTES = 10;

    private HintPayload() {}

    static byte[] encodeHint(long target, byte[] key, byte[] record) {
        return ByteBuffer.allocate(PREFIX_BYTES + key.length + record.length)
                .putLong(target)
                .putShort((short) key.length)
                .put(key)
                .put(record)
                .array();
    }

    static byte[] encodeTargetAndNumber(long target, long number) {
        return ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(target)
                .putLong(number)
                .array();
    }

    static long target(StoredEntry entry) {
        return entry.buffer().getLong(entry.payloadAt());
    }

    static long acknowledgedUpTo(StoredEntry done) {
        return done.buffer().getLong(done.payloadAt() + Long.BYTES);
    }

    private static int keyLength(StoredEntry hint) {
        return hint.buffer().getShort(hint.payloadAt() + Long.BYTES) & 0xffff;
    }

    /** Returns false if the lengths in the payload are inconsistent, which indicates a newer or faulty writer. */
    static boolean isWellFormed(StoredEntry hint) {
        return hint.payloadBytes() > PREFIX_BYTES
                && hint.payloadBytes() - PREFIX_BYTES >= keyLength(hint)
                && keyLength(hint) > 0;
    }

    static Key key(StoredEntry hint) {
        return Key.of(bytes(hint, PREFIX_BYTES, keyLength(hint)));
    }

    static byte[] record(StoredEntry hint) {
        int before = PREFIX_BYTES + keyLength(hint);
        return bytes(hint, before, hint.payloadBytes() - before);
    }

    private static byte[] bytes(StoredEntry hint, int from, int length) {
        byte[] bytes = new byte[length];
        hint.buffer().get(hint.payloadAt() + from, bytes);
        return bytes;
    }
}
