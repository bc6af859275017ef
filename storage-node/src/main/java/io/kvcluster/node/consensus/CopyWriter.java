package io.kvcluster.node.consensus;

import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.replica.GroupSide;
import io.kvcluster.node.replica.WriteListener;
import io.kvcluster.node.seams.Loop;
import java.util.function.Consumer;

/**
 * Writes the records of committed entries to the partition's replica, retrying until they are durable. Reads use the
 * entry until then, so writes are batched, and only the latest record of a frequently written key is stored.
 */
final class CopyWriter {
    private static final long AGAIN_NANOS = 50_000_000;
    private static final long ROUND_NANOS = 1_000_000_000;
    /**
     * Pending bytes that trigger a batch. The limit is small so that entries rarely survive a young garbage collection.
     */
    private static final int ROUND_BYTES = 16 << 10;

    private final Loop loop;
    private final HeldEntries entries;
    private final GroupSide copy;
    private final Consumer<Runnable> group;
    private final Consumer<HeldEntry> stored;

    /** The last index of the latest batch. */
    private long begun;

    private long committed;
    private int bytes;
    private boolean awaited;

    /**
     * @param entries all entries that are not stored yet
     * @param group runs a task of the group
     * @param stored receives each entry whose record is durable, in a task of the group
     */
    CopyWriter(Loop loop, HeldEntries entries, GroupSide copy, Consumer<Runnable> group, Consumer<HeldEntry> stored) {
        this.loop = loop;
        this.entries = entries;
        this.copy = copy;
        this.group = group;
        this.stored = stored;
    }

    /** Resumes after a state transfer up to this index. */
    void restart(long after) {
        begun = after;
        committed = after;
        bytes = 0;
    }

    /** @param upTo the commit index */
    void committed(long upTo) {
        while (committed < upTo) {
            bytes += entries.get(++committed).entry.bytes();
        }
        if (bytes >= ROUND_BYTES) {
            writeNow();
        } else if (begun < committed && !awaited) {
            awaited = true;
            loop.after(
                    ROUND_NANOS,
                    () -> group.accept(() -> {
                        awaited = false;
                        writeNow();
                    }));
        }
    }

    /** Writes the pending records now, because a caller is waiting for them. */
    void hurry() {
        if (begun < committed) {
            group.accept(this::writeNow);
        }
    }

    @SuppressWarnings("ReferenceEquality") // compares entry identity
    private void writeNow() {
        long upTo = committed;
        bytes = 0;
        while (begun < upTo) {
            HeldEntry entry = entries.get(++begun);
            if (entry.key == null || entries.newest(entry.key, upTo) == entry) {
                write(entry); // also marks the key's older entries as stored
            } else if (entry.stored) {
                group.accept(() -> stored.accept(entry)); // stored before the last restart
            }
        }
    }

    private void write(HeldEntry entry) {
        if (entry.key == null || entry.record == null) {
            group.accept(() -> stored.accept(entry));
            return;
        }
        copy.apply(entry.key, entry.record, entry.encoded(), new WriteListener() {
            @Override
            public void durable() {
                group.accept(() -> stored.accept(entry));
            }

            @Override
            public void refused(Refusal why) {

                loop.after(AGAIN_NANOS, () -> group.accept(() -> write(entry)));
            }
        });
    }
}
