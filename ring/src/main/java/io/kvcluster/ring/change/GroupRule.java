package io.kvcluster.ring.change;

import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.QuorumNeeds;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.Optional;

/**
 * When may the old replicas of a partition go, if they are a Raft group? When its leader committed an entry by both sets, because then the new
 * one has all that was committed before. Where no old replica has entries there is nothing to carry over.
 */
final class GroupRule {
    private GroupRule() {}

    /** What is missing; empty when nothing is. */
    static Optional<String> missing(Ring ring, int partition, Reports reports) {
        // so many meet each set of replicas that may have committed something
        int old = ring.hasSingleLeader(partition)
                ? QuorumNeeds.votes(ring.replicas(partition).size(), ring.write(partition))
                : ring.majority(partition);
        Optional<String> missing = missing("old", ring, partition, ring.replicas(partition), old, reports);
        return missing.isPresent() || !takesQuorumsAgain(ring, partition)
                ? missing
                : whoMayTakeWrites(ring, partition, reports);
    }

    /**
     * For a move that turns back. Normally the old replicas hold every committed entry. After a forced recovery an entry may survive only
     * on a new replica, so both sets must commit an entry together before the new one is released.
     */
    static Optional<String> missingAfterRecovery(Ring ring, int partition, Reports reports) {
        List<Member> holders = ring.holders(partition);
        return ring.copyEpoch(partition) < ring.recoveryEpoch()
                ? missing("surviving", ring, partition, holders, holders.size(), reports)
                : Optional.empty();
    }

    /** Quorums write again after this move, but not to the keys that the group owns. */
    private static boolean takesQuorumsAgain(Ring ring, int partition) {
        return ring.hasSingleLeader(partition) && !ring.targetHasSingleLeader(partition);
    }

    /** Each quorum has to meet a replica whose copy says which keys are the group's; and whoever is live says so by itself. */
    private static Optional<String> whoMayTakeWrites(Ring ring, int partition, Reports reports) {
        return missing(
                        "new",
                        ring,
                        partition,
                        ring.target(partition),
                        ring.targetNeeds(partition).barrier(),
                        reports)
                .or(() -> ring.target(partition).stream()
                        .filter(member -> reports.live(member) && !isDone(ring, partition, member, reports))
                        .map(member -> member.getName() + " is live and has not applied all entries of its group")
                        .findFirst());
    }

    private static Optional<String> missing(
            String set, Ring ring, int partition, List<Member> replicas, int enough, Reports reports) {
        List<Member> left =
                replicas.stream().filter(member -> !member.getDiskGone()).toList();
        long done = left.stream()
                .filter(member -> isDone(ring, partition, member, reports))
                .count();
        int needed = Math.min(enough, left.size());
        return done >= needed
                ? Optional.empty()
                : Optional.of("its group has not carried its entries over yet: " + done + " of " + needed + " " + set
                        + " replicas say that it has");
    }

    private static boolean isDone(Ring ring, int partition, Member member, Reports reports) {
        return reports.isGroupDone(member, partition, ring.changedEpoch(partition));
    }
}
