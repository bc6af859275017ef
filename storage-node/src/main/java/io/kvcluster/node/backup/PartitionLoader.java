package io.kvcluster.node.backup;

import io.kvcluster.node.coordinator.RecordImporter;
import io.kvcluster.node.seams.Environment;
import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.proto.backup.ArchiveProblem;
import io.kvcluster.ring.Ring;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Imports some partitions of a plan. A worker reads the next batch while the current one is imported. Confined to one loop. */
final class PartitionLoader {
    private static final long BATCH_BYTES = 4 << 20;
    private static final int BATCH_STEPS = 1_000;
    private static final int RECORD_OVERHEAD_BYTES = 300;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** A shorter delay is normal while members start or the ring changes. */
    private static final long REPORT_DELAY_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Records that were read and verified. */
    static final class Batch implements PlanWalk.Visitor {
        private final List<RecordImporter.Item> items = new ArrayList<>();
        private final List<Integer> completedPartitions = new ArrayList<>();
        private long memory;
        private long archiveBytes;
        private boolean last;

        @Override
        public void onRecord(RecordImporter.Item item) {
            items.add(item);
            memory += RECORD_OVERHEAD_BYTES + item.key().bytes().length + item.encoded().length;
        }

        @Override
        public void onSection(int partition, int bytes) {
            archiveBytes += bytes;
        }

        @Override
        public void onPartitionEnd(int partition) {
            completedPartitions.add(partition);
        }

        int records() {
            return items.size();
        }

        long archiveBytes() {
            return archiveBytes;
        }

        /** The partitions of which no later batch has records. */
        List<Integer> completedPartitions() {
            return completedPartitions;
        }

        boolean isLast() {
            return last;
        }
    }

    private final BackupServices services;
    private final Environment.Worker worker;
    private final Ring ring;
    private final PlanWalk walk;
    private final MemoryLease memory;
    private final Consumer<Batch> onImported;

    /** Read, and waiting for its import. */
    private @Nullable Batch next;

    private boolean importing;
    private long importStartedNanos;
    private @Nullable ArchiveProblem readProblem;
    private volatile @Nullable String importDelay;
    private volatile boolean cancelled;

    PartitionLoader(
            BackupServices services, Environment.Worker worker, Ring ring, PlanWalk walk, Consumer<Batch> onImported) {
        this.services = services;
        this.worker = worker;
        this.ring = ring;
        this.walk = walk;
        this.memory = services.node().memory().account(MemoryUse.RESTORE).newLease();
        this.onImported = onImported;
    }

    void start() {
        readNext();
    }

    void cancel() {
        cancelled = true;
        memory.close();
    }

    /** Returns the reason why there is no progress. */
    Optional<ArchiveProblem> problem() {
        String delay = importDelay;
        if (readProblem == null
                && importing
                && delay != null
                && services.node().clock().nanos() - importStartedNanos > REPORT_DELAY_NANOS) {
            return Optional.of(ArchiveProblems.of(ArchiveProblem.Kind.NOT_READY, delay));
        }
        return Optional.ofNullable(readProblem);
    }

    private void readNext() {
        memory.charge(BATCH_BYTES);
        read(new Batch());
    }

    private void read(Batch batch) {
        if (!cancelled && !worker.offer(() -> fill(batch))) {
            services.loop().schedule(RETRY_NANOS, () -> read(batch));
        }
    }

    /** Runs on the worker. After a failure, it continues with the object that failed. */
    private void fill(Batch batch) {
        try {
            for (int steps = 0;
                    !cancelled && !walk.isFinished() && batch.memory < BATCH_BYTES && steps < BATCH_STEPS;
                    steps++) {
                walk.step(batch);
            }
            batch.last = walk.isFinished();
            services.loop().post(() -> {
                readProblem = null;
                memory.charge(batch.memory - BATCH_BYTES);
                next = batch;
                importNext();
            });
        } catch (IOException failure) {
            services.loop().post(() -> {
                readProblem = ArchiveProblems.of(failure);
                services.loop().schedule(RETRY_NANOS, () -> read(batch));
            });
        }
    }

    private void importNext() {
        Batch batch = next;
        if (batch == null || importing || cancelled) {
            return;
        }
        next = null;
        importing = true;
        importDelay = null;
        importStartedNanos = services.node().clock().nanos();
        services.importer().start(ring, batch.items, new RecordImporter.Listener() {
            @Override
            public boolean isCancelled() {
                return cancelled;
            }

            @Override
            public void onDelayed(String cause) {
                importDelay = cause;
            }

            @Override
            public void onImported() {
                services.loop().post(() -> onBatchImported(batch));
            }
        });
        if (!batch.last) {
            readNext();
        }
    }

    private void onBatchImported(Batch batch) {
        importing = false;
        memory.charge(-batch.memory);
        if (!cancelled) {
            onImported.accept(batch);
            importNext();
        }
    }
}
