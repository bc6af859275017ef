package io.kvcluster.ring.change;

import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether a member may start leaving. Its partitions must be fully replicated, and the remaining members must
 * have enough free space.
 */
final class Departure {
    private Departure() {}

    /** Returns the reason why the member cannot leave, or empty if it can. */
    static Optional<String> obstacle(Ring ring, Wanted wanted, Reports reports, Member leaver) {
        List<Member> candidates =
                ring.members().stream().filter(Target::mayHold).toList();
        List<Member> rest = candidates.stream()
                .filter(member -> !wanted.leave().contains(member.getStoreId()))
                .toList();
        if (rest.size() < wanted.replicationFactor()) {
            return Optional.of("cannot leave: " + rest.size() + " members would remain, but the replication factor is "
                    + wanted.replicationFactor());
        }
        long zones = zones(candidates);
        long zonesLeft = zones(rest);
        if (zonesLeft < Math.min(zones, wanted.replicationFactor())) {
            return Optional.of("cannot leave: " + zonesLeft + " zones would remain, but replicas must span "
                    + Math.min(zones, wanted.replicationFactor()));
        }
        for (int p : ring.partitionsOf(leaver.getStoreId())) {
            Optional<Member> weak = ring.holders(p).stream()
                    .filter(member -> !reports.sound(member) && !onlyJoins(ring, wanted, p, member))
                    .findFirst();
            if (weak.isPresent()) {
                return Optional.of("cannot leave: partition " + p + " is under-replicated because "
                        + weak.get().getName() + " is down or has suspect partitions");
            }
        }
        return MovePlan.room(ring, wanted, reports).map(why -> "cannot leave: " + why);
    }

    /**
     * Returns whether the member is only a move target and is now asked to leave. Cancelling that move must not wait
     * for this member.
     */
    private static boolean onlyJoins(Ring ring, Wanted wanted, int partition, Member member) {
        return wanted.leave().contains(member.getStoreId()) && ring.joins(partition, member.getStoreId());
    }

    private static long zones(List<Member> members) {
        return members.stream().map(Member::getZone).distinct().count();
    }
}
