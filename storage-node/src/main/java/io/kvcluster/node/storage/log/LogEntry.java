package io.kvcluster.node.storage.log;

import java.nio.ByteBuffer;

/** Something on its way into the log. */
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
     * @param owner index of the loop that hears {@code end}; the log's own ({@link Log#owner}) comes after the core loops
     * @param hlc the greatest stamp in it: none up to that is given again after a restart
     */
    protected LogEntry(EntryType type, int owner, int partition, long hlc, End end) {
        this.type = type;
        this.owner = owner;
        this.partition = partition;
        this.hlc = hlc;
        this.end = end;
    }

    /** Exactly one of the two is called, once, on the owner's loop. */
    public interface End {
        void durable(Head head);

        void refused(Refusal why);
    }

    /** Why nothing was written. */
    public enum Refusal {
        /** Less space than the reserve; ends by itself when space returns. */
        DISK_FULL,
        /** The log's queue is full. */
        OVERLOADED,
        /** Larger than a segment holds. */
        TOO_LARGE,
        /** The log is closing or has failed. */
        FAILED
    }

    /** With a payload that is ready. */
    public static LogEntry of(EntryType type, int owner, int partition, long hlc, byte[] payload, End end) {
        return new Ready(type, type.since(), owner, partition, hlc, payload, end);
    }

    /** An entry of a segment that is compacted, on its way into the log again. */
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

    /** Says that nothing happened. */
    static LogEntry idleMark() {
        return of(LogMark.IDLE_MARK, 0, 0, 0, NOTHING, IGNORED);
    }

    /** What an entry with this payload takes in the log. */
    public static int bytes(int payloadBytes) {
        return LogFormat.size(payloadBytes);
    }

    protected abstract int payloadBytes();

    /** Writes exactly {@link #payloadBytes}. On the log's loop; once more if the disk turns out to be full. */
    protected abstract void putPayload(ByteBuffer into);

    /** Asked only when the disk is full. */
    protected SpacePriority priority() {
        return SpacePriority.NORMAL;
    }

    final EntryType type() {
        return type;
    }

    /** As {@link EntryType#since}; of a copy, what the entry in it needs. */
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

    /** As {@link EntryType#forced}, for an entry that knows better than its type. */
    protected boolean isForced() {
        return type.forced();
    }

    /** Made by compaction, which gives back more than it takes: it alone may take a segment out of the reserve. */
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

    /** What stands at the head of an entry. */
    public record Head(EntryType type, int partition, long lsn, long hlc, Location at) {
        int payloadBytes() {
            return at.length() - LogFormat.HEADER;
        }
    }
}
