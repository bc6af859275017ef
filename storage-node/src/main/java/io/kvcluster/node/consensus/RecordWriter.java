package io.kvcluster.node.consensus;

import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.replica.RaftStateMachine;
import io.kvcluster.node.replica.WriteListener;
import io.kvcluster.node.seams.Loop;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Writes the records of committed entries to the partitions' replicas, retrying until they are durable. Reads use the
 * entry until then, so writes are batched, and only the latest record of a frequently written key is stored.
 */
final class RecordWriter {
    private static final long RETRY_NANOS = 50_000_000;
    private static final long BATCH_DELAY_NANOS = 1_000_000_000;
    /**
     * Pending bytes per partition of the log that trigger a batch. The limit is small so that entries rarely survive a young garbage collection.
     */
    private static final int BATCH_BYTES = 16 << 10;

    private static final int MAX_BATCH_BYTES = 256 << 10;

    private final Loop loop;
    private final RaftEntryCache entries;
    private final IntFunction<RaftStateMachine> stateMachines;
    private final int batchBytes;
    private final Consumer<Runnable> executor;
    private final BiConsumer<EntryPart, @Nullable LoggedRecord> stored;

    /** The last index of the latest batch. */
    private long lastStarted;

    private long committed;
    private int bytes;
    private boolean timerSet;

    /**
     * @param entries all entries that are not stored yet
     * @param executor runs a task of the group
     * @param stored receives each durable record with its entry, or an entry that needs no write, in a task of the group
     */
    RecordWriter(
            Loop loop,
            RaftEntryCache entries,
            IntFunction<RaftStateMachine> stateMachines,
            int partitions,
            Consumer<Runnable> executor,
            BiConsumer<EntryPart, @Nullable LoggedRecord> stored) {
        this.loop = loop;
        this.entries = entries;
        this.stateMachines = stateMachines;
        this.batchBytes = Math.min(partitions * BATCH_BYTES, MAX_BATCH_BYTES);
        this.executor = executor;
        this.stored = stored;
    }

    /** Resumes after a state transfer up to this index. */
    void restart(long after) {
        lastStarted = after;
        committed = after;
        bytes = 0;
    }

    /** @param upTo the commit index */
    void committed(long upTo) {
        while (committed < upTo) {
            bytes += entries.get(++committed).entry.bytes();
        }
        if (bytes >= batchBytes) {
            writeNow();
        } else if (lastStarted < committed && !timerSet) {
            timerSet = true;
            loop.schedule(
                    BATCH_DELAY_NANOS,
                    () -> executor.accept(() -> {
                        timerSet = false;
                        writeNow();
                    }));
        }
    }

    /** Writes the pending records now, because a caller is waiting for them. */
    void flush() {
        if (lastStarted < committed) {
            executor.accept(this::writeNow);
        }
    }

    @SuppressWarnings("ReferenceEquality") // compares entry identity
    private void writeNow() {
        long upTo = committed;
        bytes = 0;
        while (lastStarted < upTo) {
            if (!entries.has(++lastStarted)) {
                continue; // It was stored and dropped since its commit.
            }
            EntryPart entry = entries.get(lastStarted);
            if (entry.records.isEmpty() || entry.isStored()) { // the latter before the last restart
                executor.accept(() -> stored.accept(entry, null));
            }
            for (LoggedRecord record : entry.records) {
                if (entries.newest(record.partition, record.key, upTo) == record) {
                    write(record); // also marks the key's older records as stored
                }
            }
        }
    }

    private void write(LoggedRecord logged) {
        if (logged.record == null) {
            executor.accept(() -> stored.accept(logged.entry, logged));
            return;
        }
        stateMachines.apply(logged.partition).store(logged.key, logged.record, logged.encoded(), new WriteListener() {
            @Override
            public void durable() {
                executor.accept(() -> stored.accept(logged.entry, logged));
            }

            @Override
            public void refused(Refusal why) {
                loop.schedule(RETRY_NANOS, () -> executor.accept(() -> write(logged)));
            }
        });
    }
}
