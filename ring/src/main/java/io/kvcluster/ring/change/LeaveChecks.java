package io.kvcluster.ring.change;

import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether a member may start leaving. Its partitions must be fully replicated, and the remaining members must
 * have enough free space.
 */
final class LeaveChecks {
    private LeaveChecks() {}

    /** Returns the reason why the member cannot leave, or empty if it can. */
    static Optional<String> blockingReason(Ring ring, DesiredRingState wanted, MemberReports reports, Member leaver) {
        List<Member> candidates =
                ring.members().stream().filter(TargetPlacement::isEligible).toList();
        List<Member> remaining = candidates.stream()
                .filter(member -> !wanted.leave().contains(member.getStoreId()))
                .toList();
        if (remaining.size() < wanted.replicationFactor()) {
            return Optional.of("cannot leave: " + remaining.size()
                    + " members would remain, but the replication factor is " + wanted.replicationFactor());
        }
        long zones = countZones(candidates);
        long zonesLeft = countZones(remaining);
        if (zonesLeft < Math.min(zones, wanted.replicationFactor())) {
            return Optional.of("cannot leave: " + zonesLeft + " zones would remain, but replicas must span "
                    + Math.min(zones, wanted.replicationFactor()));
        }
        for (int p : ring.partitionsOf(leaver.getStoreId())) {
            Optional<Member> unhealthy = ring.holders(p).stream()
                    .filter(member -> !reports.isHealthy(member) && !isCancelledMoveTarget(ring, wanted, p, member))
                    .findFirst();
            if (unhealthy.isPresent()) {
                return Optional.of("cannot leave: partition " + p + " is under-replicated because "
                        + unhealthy.get().getName() + " is down or has suspect partitions");
            }
        }
        return MovePlan.checkFreeSpace(ring, wanted, reports).map(why -> "cannot leave: " + why);
    }

    /**
     * Returns whether the member is only a move target and is now asked to leave. Cancelling that move must not wait
     * for this member.
     */
    private static boolean isCancelledMoveTarget(Ring ring, DesiredRingState wanted, int partition, Member member) {
        return wanted.leave().contains(member.getStoreId()) && ring.joins(partition, member.getStoreId());
    }

    private static long countZones(List<Member> members) {
        return members.stream().map(Member::getZone).distinct().count();
    }
}
