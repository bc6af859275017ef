package io.kvcluster.ring.change;

import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.Optional;

/**
 * Decides when the source replicas of a Raft group may be released. The leader must have committed an entry in both
 * replica sets, which ensures that the target set has all earlier committed entries. If no source replica has entries,
 * there is nothing to transfer.
 */
final class RaftMoveRule {
    private RaftMoveRule() {}

    /** Returns the unmet condition, or empty if the move may finish. */
    static Optional<String> unmetCondition(Ring ring, int partition, MemberReports reports) {
        // This many replicas intersect every set that may have committed an entry.
        int old = ring.needs(partition).election();
        Optional<String> missing = unmetCondition("old", ring, partition, ring.replicas(partition), old, reports);
        return missing.isPresent() || !switchesToLeaderless(ring, partition)
                ? missing
                : unmetLeaderlessCondition(ring, partition, reports);
    }

    /**
     * Checks a move that is rolling back. Normally the source replicas hold every committed entry. After a forced
     * recovery an entry may survive only on a target replica, so both sets must commit an entry together before the
     * target set is released.
     */
    static Optional<String> unmetRollbackCondition(Ring ring, int partition, MemberReports reports) {
        List<Member> holders = ring.holders(partition);
        return ring.copyEpoch(partition) < ring.recoveryEpoch()
                ? unmetCondition("surviving", ring, partition, holders, holders.size(), reports)
                : Optional.empty();
    }

    /**
     * Checks a handover to a new Raft log.
     *
     * <p><b>Must</b>: the replicas that have all earlier writes are a majority and a commit quorum. The others will
     * discard the previous log, and can get its writes only from them.
     */
    static Optional<String> unmetHandoverCondition(Ring ring, int partition, MemberReports reports) {
        int enough = Math.max(ring.majority(partition), ring.needs(partition).commit());
        return unmetCondition("current", ring, partition, ring.replicas(partition), enough, reports);
    }

    /**
     * Returns whether the move switches to leaderless mode. Leaderless writes then resume, except for Raft-owned keys.
     */
    private static boolean switchesToLeaderless(Ring ring, int partition) {
        return ring.hasSingleLeader(partition) && !ring.targetHasSingleLeader(partition);
    }

    /**
     * Before leaderless writes resume, every quorum must include a replica that knows which keys are Raft-owned. Every
     * live target replica must know it too.
     */
    private static Optional<String> unmetLeaderlessCondition(Ring ring, int partition, MemberReports reports) {
        return unmetCondition(
                        "new",
                        ring,
                        partition,
                        ring.target(partition),
                        ring.targetNeeds(partition).barrier(),
                        reports)
                .or(() -> ring.target(partition).stream()
                        .filter(member ->
                                reports.isLive(member) && !hasConfirmedCommit(ring, partition, member, reports))
                        .map(member -> member.getName() + " is live but has not applied all entries of its Raft group")
                        .findFirst());
    }

    private static Optional<String> unmetCondition(
            String set, Ring ring, int partition, List<Member> replicas, int enough, MemberReports reports) {
        List<Member> left =
                replicas.stream().filter(member -> !member.getDiskGone()).toList();
        long done = left.stream()
                .filter(member -> hasConfirmedCommit(ring, partition, member, reports))
                .count();
        int needed = Math.min(enough, left.size());
        return done >= needed
                ? Optional.empty()
                : Optional.of("its Raft group has not transferred its entries yet: " + done + " of " + needed + " "
                        + set + " replicas have confirmed the transfer");
    }

    private static boolean hasConfirmedCommit(Ring ring, int partition, Member member, MemberReports reports) {
        return reports.hasConfirmedRaftCommit(member, partition, ring.changedEpoch(partition));
    }
}
