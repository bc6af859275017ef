package io.kvcluster.ring.change;

import java.util.List;

/**
 * The latest report that a store made about itself. Reports from one store about another are never used.
 *
 * @param storeId 16 lower-case hex digits
 * @param live the store is currently reachable. Monotonic values, such as the epoch, stay valid when it is not.
 * @param epoch the epoch of the ring that the store has persisted and uses, or 0 if it has none
 * @param suspectPartitions number of partitions that may have lost data and serve no reads
 * @param copies one proof per moving partition of which the store is a target replica
 * @param groups one report per moving partition that the store holds
 */
public record StoreReport(
        String storeId,
        int incarnation,
        boolean live,
        long epoch,
        int suspectPartitions,
        long diskFreeBytes,
        long logBytes,
        List<CopyProof> copies,
        List<GroupReport> groups) {
    public StoreReport {
        copies = List.copyOf(copies);
        groups = List.copyOf(groups);
    }
}
