package io.kvcluster.ring.change;

import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.Optional;

/**
 * Checks that enough replicas have adopted an epoch that no operation under an older ring can reach a quorum. The
 * source and target sets are each checked against their own quorums. Every live replica must also have adopted the
 * epoch, which protects the weaker consistency levels.
 *
 * <p>A store whose disk is gone counts as having adopted the epoch, because it serves no requests. An unreachable store
 * does not count, because it may still serve other nodes.
 */
final class EpochBarrier {
    private EpochBarrier() {}

    /** Returns the unmet condition, or empty if the barrier has been passed. */
    static Optional<String> unmetCondition(Ring ring, int partition, long epoch, MemberReports reports) {
        return unmetCondition(
                        "old", ring.replicas(partition), ring.needs(partition).barrier(), epoch, reports)
                .or(() -> unmetCondition(
                        "new",
                        ring.target(partition),
                        ring.targetNeeds(partition).barrier(),
                        epoch,
                        reports))
                .or(() -> ring.holders(partition).stream()
                        .filter(member -> reports.isLive(member) && !reports.hasAdopted(member, epoch))
                        .map(member -> member.getName() + " is live but has not adopted epoch " + epoch)
                        .findFirst());
    }

    private static Optional<String> unmetCondition(
            String set, List<Member> members, int needed, long epoch, MemberReports reports) {
        long adopted = members.stream()
                .filter(member -> member.getDiskGone() || reports.hasAdopted(member, epoch))
                .count();
        return adopted >= needed
                ? Optional.empty()
                : Optional.of(adopted + " of " + needed + " required stores in the " + set
                        + " replica set have adopted epoch " + epoch);
    }
}
