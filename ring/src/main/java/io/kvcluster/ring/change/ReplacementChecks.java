package io.kvcluster.ring.change;

import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Safety checks that block a member's replacement if the remaining members could not sustain it, regardless of the
 * cause. For example, a faulty storage class can give every pod a new store at the same time. The hourly replacement
 * limit needs state and is enforced by the operator.
 */
final class ReplacementChecks {
    private ReplacementChecks() {}

    /**
     * Returns the reason why the member cannot be replaced now, or empty if it can.
     *
     * @param diskGone the member's disk is known to be gone, so the member does not count towards the majority. Other
     *     lost disks count until they pass these checks themselves, so the loss of two members out of three stays
     *     blocked.
     */
    static Optional<String> blockingReason(RingDraft draft, MemberReports reports, Member member, boolean diskGone) {
        List<Member> members = draft.members();
        return checkLiveMajority(members, reports::isLive, diskGone)
                .or(
                        () -> replacementInOtherDomain(members, member)
                                .filter(other -> !diskGone || !canReplaceTogether(draft.ring(), member, other, reports))
                                .map(
                                        other -> "cannot be replaced: " + other.getName()
                                                + " in another failure domain is being replaced, and only one domain is replaced at a time"))
                .or(() -> checkHealthyReplicas(draft.ring(), member, reports::isHealthy))
                .or(() -> diskGone ? checkNotLastReplica(draft, member) : Optional.empty());
    }

    /** A partition whose disks are all gone restarts empty. Only a forced recovery may decide that. */
    static Optional<String> checkNotLastReplica(RingDraft draft, Member member) {
        Ring ring = draft.ring();
        return ring.partitionsOf(member.getStoreId()).stream()
                .filter(p -> ring.isReplica(p, member.getStoreId()))
                .filter(p -> ring.replicas(p).stream()
                        .allMatch(each -> each.getIndex() == member.getIndex()
                                || draft.member(each.getIndex()).getDiskGone()))
                .findFirst()
                .map(p -> "lost its disk, which held the last replica of partition " + p
                        + "; restore the volume or run a forced recovery");
    }

    /**
     * Two lost replicas of one partition may be replaced together if enough healthy replicas remain. The first
     * replacement may need the second member for its quorums, and would otherwise never finish.
     */
    private static boolean canReplaceTogether(Ring ring, Member member, Member other, MemberReports reports) {
        boolean sharePartition = ring.partitionsOf(member.getStoreId()).stream()
                .anyMatch(p -> ring.isReplica(p, member.getStoreId()) && ring.isReplica(p, other.getStoreId()));
        return sharePartition
                && checkHealthyReplicas(ring, member, reports::isHealthy).isEmpty();
    }

    static Optional<String> checkLiveMajority(List<Member> members, Predicate<Member> isLive, boolean diskGone) {
        long withDisk = members.stream().filter(each -> !each.getDiskGone()).count();
        long live = members.stream().filter(isLive).count();
        return 2 * live <= (diskGone ? withDisk - 1 : withDisk)
                ? Optional.of("cannot be replaced: only " + live + " of " + withDisk + " members are reachable")
                : Optional.empty();
    }

    static Optional<Member> replacementInOtherDomain(List<Member> members, Member member) {
        return members.stream()
                .filter(each -> each.getState() == MemberState.REPLACED && !sameDomain(each, member))
                .findFirst();
    }

    static Optional<String> checkHealthyReplicas(Ring ring, Member member, Predicate<Member> isHealthy) {
        for (int p : ring.partitionsOf(member.getStoreId())) {
            if (!ring.isReplica(p, member.getStoreId())) {
                continue;
            }
            long healthy = ring.replicas(p).stream()
                    .filter(each -> each.getIndex() != member.getIndex() && isHealthy.test(each))
                    .count();
            int needed =
                    Math.min(ring.needs(p).copy(), Math.max(1, ring.replicas(p).size() - 1));
            if (healthy < needed) {
                return Optional.of("cannot be replaced: partition " + p + " has only " + healthy
                        + " other healthy replicas and needs " + needed);
            }
        }
        return Optional.empty();
    }

    /**
     * Members of one zone share a failure domain. Without zones each pod is its own domain, because its replacement may
     * fail like the previous one.
     */
    private static boolean sameDomain(Member one, Member other) {
        return one.getName().equals(other.getName())
                || (!one.getZone().isEmpty() && one.getZone().equals(other.getZone()));
    }
}
