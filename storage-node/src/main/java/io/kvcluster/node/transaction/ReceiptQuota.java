package io.kvcluster.node.transaction;

import io.kvcluster.node.command.Limits;
import io.kvcluster.node.replica.PartitionReplica;
import java.util.List;
import java.util.function.LongSupplier;

/** Limits the share of the volume that receipts and claims take, because no client can delete them. Thread-safe. */
final class ReceiptQuota {
    private static final int LARGE_PERCENT = 10;
    private static final int ALL_PERCENT = 25;

    private final List<PartitionReplica> replicas;
    private final LongSupplier volumeBytes;
    private volatile long usedBytes;

    ReceiptQuota(List<PartitionReplica> replicas, LongSupplier volumeBytes) {
        this.replicas = replicas;
        this.volumeBytes = volumeBytes;
    }

    void measure() {
        long sum = 0;
        for (PartitionReplica replica : replicas) {
            sum += replica.stateMachine().receiptBytes();
        }
        usedBytes = sum;
    }

    long usedBytes() {
        return usedBytes;
    }

    /** Above this, only receipts with small results are admitted. */
    long largeLimitBytes() {
        return volumeBytes.getAsLong() / 100 * LARGE_PERCENT;
    }

    /** @param essential the receipt replaces another, or belongs to a request that only deletes */
    boolean admits(long resultBytes, boolean essential) {
        return resultBytes > Limits.TXN_SMALL_RESPONSE_BYTES
                ? usedBytes < largeLimitBytes()
                : essential || usedBytes < volumeBytes.getAsLong() / 100 * ALL_PERCENT;
    }
}
