package io.kvcluster.node.redis;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.common.primitives.Bytes;
import io.kvcluster.node.command.InternalKeys;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.command.Limits;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** One of the 16 databases. Database 0 is the native key space, and each other one is a prefix in it. */
public final class Database {
    public static final int COUNT = 16;

    private static final String PREFIX = "kvcluster.db.";

    /** Stands for the empty name in database 0, because a native key has at least one byte. */
    private static final Key EMPTY_NAME = Key.of(PREFIX + "0/");

    private static final KeyRange ALL_PREFIXES = KeyRange.withPrefix(PREFIX.getBytes(US_ASCII));
    private static final List<Database> ALL =
            IntStream.range(0, COUNT).mapToObj(Database::new).toList();

    private final int number;
    private final KeyRange range;

    private Database(int number) {
        this.number = number;
        this.range = KeyRange.withPrefix((number == 0 ? "" : PREFIX + number + "/").getBytes(US_ASCII));
    }

    /** @throws ReplyException if there is no such database */
    public static Database of(long number) {
        if (number < 0 || number >= COUNT) {
            throw new ReplyException("ERR DB index is out of range");
        }
        return ALL.get((int) number);
    }

    /** The database to which a native key belongs. */
    public static Database containing(Key key) {
        return ALL_PREFIXES.contains(key)
                ? ALL.stream()
                        .skip(1)
                        .filter(each -> each.range.contains(key))
                        .findFirst()
                        .orElse(ALL.getFirst())
                : ALL.getFirst();
    }

    public int number() {
        return number;
    }

    /** Returns the native form of a key or a prefix, which may be too long. */
    public byte[] withPrefix(byte[] name) {
        return number == 0 ? name : Bytes.concat(range.prefix(), name);
    }

    /** Whether a key can have this name. A longer one is always absent. */
    boolean fits(byte[] name) {
        return range.prefix().length + name.length <= Limits.KEY_BYTES;
    }

    /** @throws ReplyException if the name is not a valid key of this database */
    public Key key(byte[] name) {
        if (!fits(name)) {
            throw ReplyException.limit(
                    "the key has " + name.length + " bytes", Limits.KEY_BYTES - range.prefix().length);
        }
        if (number == 0 && name.length == 0) {
            return EMPTY_NAME;
        }
        Key key = Key.of(withPrefix(name));
        if (key.equals(EMPTY_NAME)) {
            throw new ReplyException("ERR the key " + key + " is reserved for the empty name");
        }
        if (InternalKeys.includes(key)) {
            throw new ReplyException("ERR the key starts with the reserved bytes 0x" + InternalKeys.prefixInHex());
        }
        int other = containing(key).number;
        if (other != number) {
            throw new ReplyException("ERR the key starts with " + PREFIX + other + "/, which is reserved for database "
                    + other + "; use SELECT " + other);
        }
        return key;
    }

    /** The inverse of {@link #key}. */
    public byte[] name(Key key) {
        if (number == 0) {
            return key.equals(EMPTY_NAME) ? new byte[0] : key.bytes();
        }
        return Arrays.copyOfRange(key.bytes(), range.prefix().length, key.bytes().length);
    }

    /** Whether the native key belongs to this database, and its name matches. */
    public boolean matches(Key key, Glob glob) {
        return containing(key).equals(this) && glob.matches(name(key));
    }

    /** The greatest possible key with the prefix. */
    public Key lastKey() {
        byte[] last = Arrays.copyOf(range.prefix(), Limits.KEY_BYTES);
        Arrays.fill(last, range.prefix().length, last.length, (byte) 0xff);
        return Key.of(last);
    }
}
