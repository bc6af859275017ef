package io.kvcluster.node.command;

import com.google.common.hash.Hashing;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * The keys of the records in which Raft groups keep the state of transactions (ADR 47). A key has a fixed random prefix,
 * a kind, its partition and a name. It is never routed by its hash.
 *
 * <p><b>Must</b>: every API rejects the prefix, and listings and feeds omit it.
 */
public final class InternalKeys {
    /** Starts with a byte that no UTF-8 text has. */
    private static final byte[] PREFIX = HexFormat.of().parseHex("ff8c1d57a3e9420bb6d4f07c195e2a63");

    private static final byte RECEIPT = 'r';
    private static final byte SLOT = 's';
    private static final byte RECEIPT_CLOCK = 'c';
    private static final int RECEIPT_NAME_BYTES = 16;

    /** Per partition. */
    public static final int SLOTS = 256;

    public static final KeyRange ALL_SLOTS = KeyRange.withPrefix(start(SLOT, 0).array());

    /** Includes the claims, which are kept, counted and sent over links in the same way. */
    public static final KeyRange ALL_RECEIPTS =
            KeyRange.withPrefix(start(RECEIPT, 0).array());

    /** Sorts after all internal keys, and before all later keys of clients. */
    public static final Key END = Key.of(start(Byte.MAX_VALUE, 0).array());

    private InternalKeys() {}

    public static boolean includes(Key key) {
        return includes(key.bytes());
    }

    public static boolean includes(byte[] key) {
        return key.length >= PREFIX.length
                && key[0] == PREFIX[0]
                && Arrays.equals(key, 0, PREFIX.length, PREFIX, 0, PREFIX.length);
    }

    /** For error messages. */
    public static String prefixInHex() {
        return HexFormat.of().formatHex(PREFIX);
    }

    public static Key slot(int partition, int number) {
        return Key.of(start(SLOT, Short.BYTES + 1)
                .putShort((short) partition)
                .put((byte) number)
                .array());
    }

    /** @param key an internal key */
    public static int partitionOf(Key key) {
        return ByteBuffer.wrap(key.bytes()).getChar(PREFIX.length + 1);
    }

    public static int slotNumber(Key slot) {
        return Byte.toUnsignedInt(slot.bytes()[slot.bytes().length - 1]);
    }

    /** The name includes the caller, so that one client cannot read or replace the receipt of another. */
    public static Key receipt(int partition, Transaction.Idempotency request) {
        return receipt(partition, hash(request.key() + " " + request.caller()));
    }

    /** The claim of a caller's key, which all identities share. No receipt has its name, because a key has no spaces. */
    public static Key claim(int partition, Transaction.Idempotency request) {
        return receipt(partition, hash(request.name()));
    }

    public static Key receiptClock(int partition) {
        return Key.of(
                start(RECEIPT_CLOCK, Short.BYTES).putShort((short) partition).array());
    }

    private static byte[] hash(String name) {
        return Hashing.sha256().hashString(name, StandardCharsets.UTF_8).asBytes();
    }

    private static Key receipt(int partition, byte[] name) {
        return Key.of(start(RECEIPT, Short.BYTES + RECEIPT_NAME_BYTES)
                .putShort((short) partition)
                .put(name, 0, RECEIPT_NAME_BYTES)
                .array());
    }

    private static ByteBuffer start(byte kind, int moreBytes) {
        return ByteBuffer.allocate(PREFIX.length + 1 + moreBytes).put(PREFIX).put(kind);
    }
}
