package io.kvcluster.node.storage.log;

import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Holds the checksum secret and the entry types of one store's log. Thread-safe. */
public final class LogFormats {
    private final long secret;
    private final List<EntryType> types;
    private final @Nullable EntryType[] byCode = new EntryType[256];

    /**
     * @param secret the secret from which {@link LogFormat} derives its checksum seeds
     * @param types the entry types of all log users
     */
    public LogFormats(long secret, Collection<? extends EntryType> types) {
        this.secret = secret;
        this.types = List.copyOf(types);
        List.of(ControlEntryType.values()).forEach(this::add);
        types.forEach(this::add);
    }

    private void add(EntryType type) {
        int code = type.code() & 0xff;
        Invariant.check(byCode[code] == null, "entry type codes must be unique");
        byCode[code] = type;
    }

    /** Returns the users' entry types, without the control entries. */
    List<EntryType> types() {
        return types;
    }

    /** Returns the type with this code, or null if it is unknown. */
    @Nullable EntryType type(byte code) {
        return byCode[code & 0xff];
    }

    /** Returns a new codec for the segment. The codec is not thread-safe. */
    LogFormat of(int segment) {
        return new LogFormat(this, secret, segment);
    }
}
