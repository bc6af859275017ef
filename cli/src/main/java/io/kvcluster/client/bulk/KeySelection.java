package io.kvcluster.client.bulk;

import com.google.protobuf.ByteString;
import io.kvcluster.client.records.RedisDatabases;

/**
 * The keys that a command selects by a prefix.
 *
 * @param prefix includes the prefix of the Redis database; empty for all keys
 * @param onlyDatabaseZero whether to omit the keys of the Redis databases 1 to 15
 */
public record KeySelection(ByteString prefix, boolean onlyDatabaseZero) {
    public boolean includes(ByteString key) {
        return key.startsWith(prefix) && (!onlyDatabaseZero || RedisDatabases.isInDatabaseZero(key));
    }

    /** Returns the exclusive start of a listing: the given key, or if it is empty, one shortly before the prefix. */
    ByteString seek(ByteString after) {
        if (!after.isEmpty() || prefix.isEmpty()) {
            return after;
        }
        ByteString head = prefix.substring(0, prefix.size() - 1);
        byte last = prefix.byteAt(head.size());
        if (last == 0) {
            return head;
        }
        ByteString before = head.concat(ByteString.copyFrom(new byte[] {(byte) (last - 1), (byte) 0xff}));
        return before.substring(0, Math.min(before.size(), RedisDatabases.MAX_KEY_BYTES));
    }

    /** Whether all selected keys precede this one. */
    boolean endsBefore(ByteString key) {
        return !key.startsWith(prefix)
                && ByteString.unsignedLexicographicalComparator().compare(key, prefix) > 0;
    }

    String describe() {
        return (prefix.isEmpty() ? "all keys" : "the prefix " + KeyText.abbreviated(prefix))
                + (onlyDatabaseZero ? " of database 0" : "");
    }
}
