package io.kvcluster.client.cli.common;

import com.google.protobuf.ByteString;
import io.kvcluster.client.bulk.KeySelection;
import io.kvcluster.client.records.RedisDatabases;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option {@code --database}, which turns the names that a user types into keys. */
public final class DatabaseOption {
    @Option(
            names = {"--database", "--db"},
            paramLabel = "N",
            description =
                    "The Redis database of the keys, from 0 to 15. Default: the whole key space, in which the key a of database 3 is kvcluster.db.3/a.")
    private @Nullable Integer database;

    /** @throws IllegalArgumentException if there is no such database */
    public OptionalInt number() {
        if (database != null && (database < 0 || database >= RedisDatabases.COUNT)) {
            throw new IllegalArgumentException(
                    "--database is " + database + ", but must be from 0 to " + (RedisDatabases.COUNT - 1));
        }
        return database == null ? OptionalInt.empty() : OptionalInt.of(database);
    }

    /** Returns the key of a name, and leaves the check of its length to the nodes. */
    public ByteString place(ByteString name) {
        return database == null ? name : RedisDatabases.key(number().orElseThrow(), name);
    }

    /** @param label of the argument, for the error */
    public ByteString key(String label, ByteString name) {
        requireSize(label, name, database == null ? 1 : 0);
        return place(name);
    }

    /** @param label of the argument, for the error */
    public KeySelection selection(String label, ByteString prefix) {
        requireSize(label, prefix, 0);
        return new KeySelection(prefix().concat(prefix), database != null && database == 0);
    }

    /** For the argument KEY of a command whose option --prefix makes it a prefix. */
    public KeySelection keyOrPrefix(ByteString typed, boolean isPrefix) {
        return isPrefix ? selection("KEY", typed) : new KeySelection(key("KEY", typed), false);
    }

    /** Returns the exclusive start of a listing. An empty name starts at the first key. */
    public ByteString after(ByteString name) {
        return name.isEmpty() ? name : prefix().concat(name);
    }

    /** Returns the name that a selected key has in its database. */
    public ByteString name(ByteString key) {
        return key.startsWith(prefix()) ? key.substring(prefix().size()) : key;
    }

    private ByteString prefix() {
        return RedisDatabases.prefix(number().orElse(0));
    }

    private void requireSize(String label, ByteString name, int least) {
        int most = RedisDatabases.MAX_KEY_BYTES - prefix().size();
        if (name.size() < least || name.size() > most) {
            throw new IllegalArgumentException(label + " has " + name.size() + " bytes, but must have "
                    + (least == 0 ? "at most " : least + " to ") + most);
        }
    }
}
