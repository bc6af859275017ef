package io.kvcluster.client.records;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.stream.IntStream;

/** The place of the Redis databases in the key space. Databases 1 to 15 are prefixes, and database 0 has all other keys. */
public final class RedisDatabases {
    public static final int COUNT = 16;

    /** The limit for a key or a prefix, including the prefix of its database. */
    public static final int MAX_KEY_BYTES = 4096;

    /** Stands for the empty name in database 0, because a key has at least one byte. */
    public static final ByteString EMPTY_NAME = ByteString.copyFromUtf8("kvcluster.db.0/");

    private static final List<ByteString> PREFIXES =
            IntStream.range(1, COUNT).mapToObj(RedisDatabases::prefix).toList();

    private RedisDatabases() {}

    /** Empty for database 0. */
    public static ByteString prefix(int database) {
        return ByteString.copyFromUtf8(database == 0 ? "" : "kvcluster.db." + database + "/");
    }

    /** @throws IllegalArgumentException if the name is reserved */
    public static ByteString key(int database, ByteString name) {
        if (database != 0) {
            return prefix(database).concat(name);
        }
        if (isReservedInDatabaseZero(name)) {
            throw new IllegalArgumentException("the name '" + Escapes.field(name.toStringUtf8())
                    + "' cannot be in database 0, because it has the reserved prefix of a database");
        }
        return name.isEmpty() ? EMPTY_NAME : name;
    }

    public static boolean isReservedInDatabaseZero(ByteString name) {
        return name.equals(EMPTY_NAME) || !isInDatabaseZero(name);
    }

    public static boolean isInDatabaseZero(ByteString key) {
        return databaseOf(key) == 0;
    }

    static int databaseOf(ByteString key) {
        return 1 + Iterables.indexOf(PREFIXES, key::startsWith);
    }

    /** The inverse of {@link #key}. */
    static ByteString nameOf(ByteString key) {
        return key.equals(EMPTY_NAME)
                ? ByteString.EMPTY
                : key.substring(prefix(databaseOf(key)).size());
    }
}
