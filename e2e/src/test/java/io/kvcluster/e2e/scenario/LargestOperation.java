package io.kvcluster.e2e.scenario;

import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.Operation;
import org.jspecify.annotations.Nullable;

/** Tracks the operation with the most bytes to transfer among the observed statuses. */
final class LargestOperation {
    private volatile @Nullable Operation largest;

    void observe(KvClusterStatus status) {
        Operation now = status.operation();
        Operation before = largest;
        if (now != null && (before == null || now.bytesTotal() > before.bytesTotal())) {
            largest = now;
        }
    }

    /** Returns the number of replica transfers, or 0 if no operation was observed. */
    int transfers() {
        Operation seen = largest;
        return seen == null ? 0 : seen.copiesTotal();
    }

    /** Returns the estimated bytes to transfer, or 0 if no operation was observed. */
    long bytes() {
        Operation seen = largest;
        return seen == null ? 0 : seen.bytesTotal();
    }
}
