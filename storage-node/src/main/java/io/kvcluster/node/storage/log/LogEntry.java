package io.kvcluster.node.storage.log;

import java.nio.ByteBuffer;

/** An entry to be appended to the log. */
public abstract class LogEntry {
    private static final byte[] NOTHING = {};
    static final End IGNORED = new End() {
        @Override
        public void durable(Head head) {}

        @Override
        public void refused(Refusal why) {}
    };

    private final EntryType type;
    private final int owner;
    private final int partition;
    private final long hlc;
    private final End end;

    /**
     * @param owner index of the loop that runs the callback: a core loop, or {@link Log#owner} for the log loop
     * @param hlc the highest HLC timestamp in the entry; timestamps up to it are not issued again after a restart
     */
    protected LogEntry(EntryType type, int owner, int partition, long hlc, End end) {
        this.type = type;
        this.owner = owner;
        this.partition = partition;
        this.hlc = hlc;
        this.end = end;
    }

    /** Receives the result of an append. Exactly one method is called, once, on the owner's loop. */
    public interface End {
        void durable(Head head);

        void refused(Refusal why);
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
    public static LogEntry of(EntryType type, int owner, int partition, long hlc, byte[] payload, End end) {
        return new Ready(type, type.since(), owner, partition, hlc, payload, end);
    }

    /** Creates an entry that relocates {@code entry} during compaction. */
    static LogEntry copy(StoredEntry entry, int owner, End end) {
        return new Ready(
                LogMark.REWRITTEN,
                entry.type().since(),
                owner,
                entry.partition(),
                entry.hlc(),
                LogMark.rewritten(entry),
                end);
    }

    /** Creates an entry without content, whose batch header records that the preceding batch is durable. */
    static LogEntry idleMark() {
        return of(LogMark.IDLE_MARK, 0, 0, 0, NOTHING, IGNORED);
    }

    /** Returns the size in the log of an entry with this payload size. */
    public static int bytes(int payloadBytes) {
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

    /** Like {@link EntryType#since}. For a relocated entry, returns the version that the original needs. */
    int since() {
        return type.since();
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

    final End end() {
        return end;
    }

    /** Like {@link EntryType#forced}, but can be overridden per entry. */
    protected boolean isForced() {
        return type.forced();
    }

    /**
     * Returns true for entries relocated by compaction. Compaction frees more than it writes, so only these entries may
     * use up the entire reserve.
     */
    final boolean isCopy() {
        return type == LogMark.REWRITTEN;
    }

    private static final class Ready extends LogEntry {
        private final int since;
        private final byte[] payload;

        private Ready(EntryType type, int since, int owner, int partition, long hlc, byte[] payload, End end) {
            super(type, owner, partition, hlc, end);
            this.since = since;
            this.payload = payload;
        }

        @Override
        int since() {
            return since;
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
    public record Head(EntryType type, int partition, long lsn, long hlc, Location at) {
        int payloadBytes() {
            return at.length() - LogFormat.HEADER;
        }
    }
}
