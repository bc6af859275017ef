package io.kvcluster.node.feed;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The reported keys on whose delivery one step of a cursor depends. */
final class ReportBatch {
    /**
     * The replica that reported the keys.
     *
     * @param position its journal position at the time, by which it can tell whether it has lost data since
     */
    record Reporter(String storeId, long journalId, long position) {}

    private final int partition;
    private final @Nullable Reporter reporter;
    private final boolean listed;
    private final Consumer<Boolean> done;

    /** Starts at one, so that the batch cannot end before {@link #seal}. */
    private int pending = 1;

    private boolean failed;

    /**
     * @param reporter null if a read by any replica will do
     * @param listed the keys belong to the initial list
     * @param done receives true if every key was delivered
     */
    ReportBatch(int partition, @Nullable Reporter reporter, boolean listed, Consumer<Boolean> done) {
        this.partition = partition;
        this.reporter = reporter;
        this.listed = listed;
        this.done = done;
    }

    int partition() {
        return partition;
    }

    @Nullable Reporter reporter() {
        return reporter;
    }

    boolean isListed() {
        return listed;
    }

    boolean hasFailed() {
        return failed;
    }

    void onReportAdded() {
        pending++;
    }

    /** Records a report that cannot be served. */
    void fail() {
        failed = true;
    }

    /** Call once, after adding the last report. */
    void seal() {
        onReportEnded(true);
    }

    void onReportEnded(boolean delivered) {
        failed |= !delivered;
        if (--pending == 0) {
            done.accept(!failed);
        }
    }
}
