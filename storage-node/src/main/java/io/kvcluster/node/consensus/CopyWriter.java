package io.kvcluster.node.consensus;

import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.replica.GroupSide;
import io.kvcluster.node.replica.WriteListener;
import io.kvcluster.node.seams.Loop;
import java.util.function.Consumer;

/**
 * Brings records of committed entries into the copy of the partition, again and again until it takes them. The entry stands for its record until
 * then, so there is time: of a key that is written often only the latest record goes there, once in a while.
 */
final class CopyWriter {
    private static final long AGAIN_NANOS = 50_000_000;
    private static final long ROUND_NANOS = 1_000_000_000;
    /** Entries that wait for the next round, in memory and with their records. So few that the collector seldom has to move them. */
    private static final int ROUND_BYTES = 16 << 10;

    private final Loop loop;
    private final HeldEntries entries;
    private final GroupSide copy;
    private final Consumer<Runnable> group;
    private final Consumer<HeldEntry> stored;

    /** Index of the last entry of the latest round. */
    private long begun;

    private long committed;
    private int bytes;
    private boolean awaited;

    /**
     * @param entries all after those that the copy has
     * @param group runs a task of the group
     * @param stored hears of each entry whose record is durable, in such a task
     */
    CopyWriter(Loop loop, HeldEntries entries, GroupSide copy, Consumer<Runnable> group, Consumer<HeldEntry> stored) {
        this.loop = loop;
        this.entries = entries;
        this.copy = copy;
        this.group = group;
        this.stored = stored;
    }

    /** The copy has everything up to this index. */
    void restart(long after) {
        begun = after;
        committed = after;
        bytes = 0;
    }

    /** @param upTo index of the last entry that is */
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

    /** Somebody waits for what is committed to be in the copy. */
    void hurry() {
        if (begun < committed) {
            group.accept(this::writeNow);
        }
    }

    @SuppressWarnings("ReferenceEquality") // whether it is this entry that is the newest
    private void writeNow() {
        long upTo = committed;
        bytes = 0;
        while (begun < upTo) {
            HeldEntry entry = entries.get(++begun);
            if (entry.key == null || entries.newest(entry.key, upTo) == entry) {
                write(entry); // which ends older ones of the key with it
            } else if (entry.stored) {
                group.accept(() -> stored.accept(entry)); // since before the last start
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
