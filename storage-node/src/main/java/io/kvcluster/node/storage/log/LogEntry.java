package io.kvcluster.node.storage.log;

import java.nio.ByteBuffer;

/** An entry to be appended to the log. */
public abstract class LogEntry {
    /** The segment format of internal records, and of Raft entries with several records. */
    public static final int INTERNAL_RECORDS_FORMAT = 3;

    /** The segment format of records that hold a hash or a set, and of Raft entries with such records. */
    public static final int TYPED_RECORDS_FORMAT = 4;

    /** The segment format of Raft logs that several partitions share. */
    public static final int SHARED_LOGS_FORMAT = 5;

    private static final byte[] EMPTY_PAYLOAD = {};
    static final Callback NO_CALLBACK = new Callback() {
        @Override
        public void onDurable(Header head) {}

        @Override
        public void onRefused(Refusal why) {}
    };

    private final EntryType type;
    private final int owner;
    private final int partition;
    private final long hlc;
    private final Callback callback;

    /**
     * @param owner index of the loop that runs the callback: a core loop, or {@link Log#logLoopOwner} for the log loop
     * @param hlc the highest HLC timestamp in the entry; timestamps up to it are not issued again after a restart
     */
    protected LogEntry(EntryType type, int owner, int partition, long hlc, Callback callback) {
        this.type = type;
        this.owner = owner;
        this.partition = partition;
        this.hlc = hlc;
        this.callback = callback;
    }

    /** Receives the result of an append. Exactly one method is called, once, on the owner's loop. */
    public interface Callback {
        void onDurable(Header header);

        void onRefused(Refusal reason);
    }

    /** The reason that an entry was not written. */
    public enum Refusal {
        /** Free space is below the reserve. Clears automatically when space becomes available. */
        DISK_FULL,
        /** The log's queue is full. */
        OVERLOADED,
        /** The entry does not fit in a segment. */
        TOO_LARGE,
        /** The log is closing or has failed. */
        FAILED
    }

    /** Creates an entry with an already encoded payload. */
    public static LogEntry of(EntryType type, int owner, int partition, long hlc, byte[] payload, Callback callback) {
        return new EncodedEntry(type, type.minFormatVersion(), owner, partition, hlc, payload, callback);
    }

    /** Creates an entry that relocates {@code entry} during compaction. */
    static LogEntry relocationOf(StoredEntry entry, int owner, Callback callback) {
        return new EncodedEntry(
                ControlEntryType.RELOCATED,
                entry.type().minFormatVersion(),
                owner,
                entry.partition(),
                entry.hlc(),
                ControlEntryType.relocatedPayload(entry),
                callback);
    }

    /** Creates an entry without content, whose batch header records that the preceding batch is durable. */
    static LogEntry idleMark() {
        return of(ControlEntryType.IDLE_MARK, 0, 0, 0, EMPTY_PAYLOAD, NO_CALLBACK);
    }

    /** Like {@link #idleMark}, but is synced in every durability mode, and has a callback. */
    static LogEntry syncedMark(int owner, Callback callback) {
        return new LogEntry(ControlEntryType.IDLE_MARK, owner, 0, 0, callback) {
            @Override
            protected int payloadBytes() {
                return 0;
            }

            @Override
            protected void putPayload(ByteBuffer into) {}

            @Override
            protected boolean requiresFsync() {
                return true;
            }
        };
    }

    /** Returns the size in the log of an entry with this payload size. */
    public static int sizeInLog(int payloadBytes) {
        return LogFormat.size(payloadBytes);
    }

    protected abstract int payloadBytes();

    /**
     * Writes exactly {@link #payloadBytes} bytes. Runs on the log loop, and runs again if the batch is retried on a
     * full disk.
     */
    protected abstract void putPayload(ByteBuffer into);

    /** Returns the priority, which is consulted only when the disk is full. */
    protected SpacePriority priority() {
        return SpacePriority.NORMAL;
    }

    final EntryType type() {
        return type;
    }

    /** Like {@link EntryType#minFormatVersion}. For a relocated entry, returns the version that the original's type needs. */
    protected int minFormatVersion() {
        return type.minFormatVersion();
    }

    final int owner() {
        return owner;
    }

    public final int partition() {
        return partition;
    }

    final long hlc() {
        return hlc;
    }

    final Callback callback() {
        return callback;
    }

    /** Like {@link EntryType#requiresFsync}, but can be overridden per entry. */
    protected boolean requiresFsync() {
        return type.requiresFsync();
    }

    /**
     * Returns true for entries relocated by compaction. Compaction frees more than it writes, so only these entries may
     * use up the entire reserve.
     */
    final boolean isRelocation() {
        return type == ControlEntryType.RELOCATED;
    }

    private static final class EncodedEntry extends LogEntry {
        private final int minFormatVersion;
        private final byte[] payload;

        private EncodedEntry(
                EntryType type,
                int minFormatVersion,
                int owner,
                int partition,
                long hlc,
                byte[] payload,
                Callback callback) {
            super(type, owner, partition, hlc, callback);
            this.minFormatVersion = minFormatVersion;
            this.payload = payload;
        }

        @Override
        protected int minFormatVersion() {
            return minFormatVersion;
        }

        @Override
        protected int payloadBytes() {
            return payload.length;
        }

        @Override
        protected void putPayload(ByteBuffer into) {
            into.put(payload);
        }
    }

    /** The decoded header of an entry, with its location. */
    public record Header(EntryType type, int partition, long lsn, long hlc, Location at) {
        int payloadBytes() {
            return at.length() - LogFormat.HEADER_BYTES;
        }
    }
}
