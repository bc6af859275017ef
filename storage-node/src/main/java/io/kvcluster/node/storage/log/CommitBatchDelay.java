package io.kvcluster.node.storage.log;

import java.util.concurrent.TimeUnit;

/**
 * Decides whether the log waits briefly for more entries before it writes a commit batch.
 *
 * <p>Each batch costs an fsync and wakes threads on this node and on its peers. When CPU is the bottleneck, fewer and
 * larger batches free CPU time and so reduce latency. With spare CPU time, a delay would only add latency.
 */
final class CommitBatchDelay {
    static final long DELAY_NANOS = TimeUnit.MICROSECONDS.toNanos(1_500);

    /** Smaller batches come from a few callers that are waiting for them, so a delay would collect no more entries. */
    private static final int MIN_PREVIOUS_BATCH_ENTRIES = 3;
    /** A batch of this size is worth its cost without a delay. */
    private static final int FULL_BATCH_ENTRIES = 64;

    private static final double BUSY_CPU_LOAD = 0.8;
    /** Lower threshold for hysteresis: the delay saves CPU time and must not switch itself off by doing so. */
    private static final double IDLE_CPU_LOAD = 0.6;

    private boolean cpuBusy;

    /**
     * Updates the CPU state.
     *
     * @param load CPU utilization, from 0 to 1
     */
    void updateCpuLoad(double load) {
        cpuBusy = load >= (cpuBusy ? IDLE_CPU_LOAD : BUSY_CPU_LOAD);
    }

    /**
     * Returns true if the next batch should be delayed.
     *
     * @param lastBatchEntries number of entries in the previous batch
     * @param queuedEntries number of queued entries
     */
    boolean shouldDelay(int lastBatchEntries, int queuedEntries) {
        return cpuBusy && lastBatchEntries >= MIN_PREVIOUS_BATCH_ENTRIES && queuedEntries < FULL_BATCH_ENTRIES;
    }
}
