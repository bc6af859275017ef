package io.kvcluster.node.repair;

import io.kvcluster.node.peer.NodeContext;
import io.kvcluster.node.replica.ExpiredValues;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.ring.Ring;
import java.util.List;

/** Runs the scans of {@link ExpiredValues} for the partitions of one core loop, one at a time. Runs on that loop. */
final class ExpirySweep {
    /** Bounds the appends that are queued ahead of a client's write. */
    private static final int MAX_SLICE_ROWS = 256;

    /** The time spent on keys that need no write is followed by a pause of this multiple. */
    private static final int PAUSE_FACTOR = 49;

    private static final int FULL_DISK_PAUSE_FACTOR = 3;

    private final NodeContext node;
    private final RepairConfig config;
    private final Loop loop;
    private final List<PartitionRepair> partitions;
    private long resumeNanos;
    private boolean running;
    private boolean stopped;

    ExpirySweep(RepairContext setup, Loop loop, List<PartitionRepair> partitions) {
        this.node = setup.node();
        this.config = setup.config();
        this.loop = loop;
        this.partitions = partitions;
    }

    void tick() {
        if (!running) {
            continueAt(0);
        }
    }

    void stop() {
        stopped = true;
    }

    private void continueAt(int first) {
        running = false;
        Ring ring = node.rings().get();
        if (stopped || ring == null || partitions.isEmpty()) {
            return;
        }
        if (ring.isLoading() && !node.peers().isDiskFull(node.storeId())) {
            return; // old records keep arriving, and each would cause another scan
        }
        long expiredByMillis = agreedMillis(ring) - config.coverLag().toMillis();
        for (int i = first; i < partitions.size() && expiredByMillis > 0; i++) {
            PartitionRepair partition = partitions.get(i);
            boolean needed = !partition.collectsEarly() || node.peers().isDiskFull(node.storeId());
            if (needed
                    && partition.isAssigned()
                    && partition.replica().expiredValues().isDue(expiredByMillis)) {
                runSlice(i, expiredByMillis, ring.epoch());
                return;
            }
        }
    }

    private void runSlice(int index, long expiredByMillis, long epoch) {
        running = true;
        ExpiredValues values = partitions.get(index).replica().expiredValues();
        boolean full = node.peers().isDiskFull(node.storeId());
        Runnable next = () -> continueAt(values.isScanning() ? index : index + 1);
        long startNanos = node.clock().nanos();
        double idle = values.emptySlice(
                expiredByMillis,
                Math.min(MAX_SLICE_ROWS, config.sliceRows()),
                full,
                epoch,
                () -> loop.schedule(Math.max(0, resumeNanos - node.clock().nanos()), next));
        long endNanos = node.clock().nanos();
        resumeNanos =
                endNanos + (long) (idle * (endNanos - startNanos) * (full ? FULL_DISK_PAUSE_FACTOR : PAUSE_FACTOR));
    }

    /** <b>Must</b>: a majority has reached this time. Merges spread an emptied value, so one fast clock would destroy live data. */
    private long agreedMillis(Ring ring) {
        long now = partitions.getFirst().replica().now();
        return Hlc.millis(
                ring.members().size() == 1 ? now : Math.min(now, node.peers().majorityHlc()));
    }
}
