package io.kvcluster.ring.change;

import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The latest report of each store, by store ID. A missing report means that the state is unknown, which never permits a
 * step.
 */
public final class MemberReports {
    private final Map<String, StoreReport> byStoreId = new LinkedHashMap<>();
    private final Set<String> warmingUp;
    private final Set<String> disconnected;

    public MemberReports(Collection<StoreReport> reports) {
        this(reports, Set.of(), Set.of());
    }

    /**
     * @param warmingUp the IDs of the stores whose nodes have just started, and are still slow
     * @param disconnected the IDs of the stores that are not connected to a majority of the other live members
     * @throws IllegalArgumentException if a store has more than one report
     */
    public MemberReports(Collection<StoreReport> reports, Set<String> warmingUp, Set<String> disconnected) {
        this.warmingUp = Set.copyOf(warmingUp);
        this.disconnected = Set.copyOf(disconnected);
        for (StoreReport report : reports) {
            if (byStoreId.put(report.storeId(), report) != null) {
                throw new IllegalArgumentException("duplicate report for store " + report.storeId());
            }
        }
    }

    /**
     * Returns the member's report. A report is ignored if its incarnation is lower than the ring's, which indicates a
     * restored volume, or if the member's disk is marked as gone.
     */
    Optional<StoreReport> reportOf(Member member) {
        return Optional.ofNullable(byStoreId.get(member.getStoreId()))
                .filter(report -> !member.getDiskGone()
                        && Integer.compareUnsigned(report.incarnation(), member.getIncarnation()) >= 0);
    }

    boolean isLive(Member member) {
        return reportOf(member).filter(StoreReport::live).isPresent();
    }

    boolean isWarmingUp(Member member) {
        return warmingUp.contains(member.getStoreId());
    }

    boolean isDisconnected(Member member) {
        return disconnected.contains(member.getStoreId());
    }

    /** Returns whether the member is live and has no suspect partitions. */
    boolean isHealthy(Member member) {
        return reportOf(member)
                .filter(report -> report.live() && report.suspectPartitions() == 0)
                .isPresent();
    }

    /**
     * Returns whether the store has adopted at least this epoch. A store's epoch never decreases, so an old report is
     * sufficient.
     */
    boolean hasAdopted(Member member, long epoch) {
        return reportOf(member).filter(report -> report.epoch() >= epoch).isPresent();
    }

    /**
     * Returns whether the store has no Raft entries for the partition, or knows that an entry was committed by the
     * members of this epoch.
     */
    boolean hasConfirmedRaftCommit(Member member, int partition, long changedEpoch) {
        return reportOf(member)
                .filter(report -> report.groups().stream()
                        .anyMatch(group -> group.partition() == partition
                                && group.changedEpoch() == changedEpoch
                                && !group.awaitsCommit()))
                .isPresent();
    }

    /** Returns the member's copy proof for the partition's current move. Proofs for other moves are ignored. */
    Optional<CopyProof> copyProof(Ring ring, int partition, Member member) {
        long copyEpoch = ring.copyEpoch(partition);
        return reportOf(member).stream()
                .flatMap(report -> report.copies().stream())
                .filter(copy -> copy.partition() == partition && copy.copyEpoch() == copyEpoch)
                .findFirst();
    }
}
