package io.kvcluster.node.history;

import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.ring.Ring;
import java.util.function.LongSupplier;

/**
 * When this store first saw its cluster accept writes in the current history. Data from before may have come from a backup, a
 * primary or a forced recovery, without its receipts. A lost file only makes the time later. Thread-safe.
 */
public final class HistoryStart {
    private static final String FILE = "history-start";

    record Saved(long recoveryEpoch, long millis) {}

    private final EvidenceFile<Saved> file;
    private final LongSupplier nowMillis;
    private volatile Saved start;

    /** Blocks. */
    public HistoryStart(Disk disk, Loop blockingLoop, LongSupplier nowMillis) {
        this.file = new EvidenceFile<>(disk, blockingLoop, FILE, Saved.class);
        this.nowMillis = nowMillis;
        this.start = file.read().orElse(new Saved(-1, Long.MAX_VALUE));
    }

    /** Call on one loop. */
    public void onRing(Ring ring) {
        if (!ring.isLoading() && !ring.link().isSecondary() && ring.recoveryEpoch() != start.recoveryEpoch()) {
            start = new Saved(ring.recoveryEpoch(), nowMillis.getAsLong());
            file.save(() -> start);
        }
    }

    /** {@code Long.MAX_VALUE} until {@link #onRing} has seen the ring's history. */
    public long millis(Ring ring) {
        Saved known = start;
        return known.recoveryEpoch() == ring.recoveryEpoch() ? known.millis() : Long.MAX_VALUE;
    }
}
