package io.kvcluster.operator.moves;

import io.kvcluster.crd.Healing;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.MemberStatus;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.Durations;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.ring.Ring;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;

/**
 * Members that are down for longer than {@code replaceAfter}. Their disks may be whole and other members may still reach them, so
 * their stores are given up as unreachable, never as gone.
 *
 * <p>The status says since when a member is down, and the next operator reads it there. An operator that was just started has to
 * listen for {@code downAfter} first: the member may be back.
 */
final class DownMembers {
    private DownMembers() {}

    /** The member is to be given up, and others can take over its partitions. */
    static boolean isDue(Observation world, Ring ring, Member member) {
        return isOverdue(world, member)
                && hearer(world, ring, member).isEmpty()
                && remaining(ring, member) >= world.spec().replicationFactor();
    }

    /** Members that would be given up if others could take over their partitions. */
    static List<Wait> nowhere(Observation world, Ring ring) {
        return ring.members().stream()
                .filter(member -> isOverdue(world, member) && !isDue(world, ring, member))
                .map(member -> hearer(world, ring, member)
                        .map(other -> cutOff(member, other))
                        .orElseGet(() -> nowhere(world, ring, member)))
                .toList();
    }

    /** Neither the operator, nor the kubelet, nor a serving member has reached the member for at least this long. */
    static boolean isUnreachableFor(Observation world, Ring ring, Member member, Duration least) {
        return world.pod(member.getName())
                        .filter(pod -> pod.isUp() || pod.isUndecided() || (pod.isReady() && !pod.isLeaving()))
                        .isEmpty()
                && hearer(world, ring, member).isEmpty()
                && hasListened(world)
                && downSince(world, member)
                        .filter(since -> !since.plus(least).isAfter(world.now()))
                        .isPresent();
    }

    /** This operator process has watched the nodes for long enough to have heard every one that is up. */
    static boolean hasListened(Observation world) {
        return isOver(world.watchedSince(), world.spec().healing().downAfter(), world.now());
    }

    /** A serving member that hears it: then it is not gone, only the operator cannot reach it. */
    private static Optional<Member> hearer(Observation world, Ring ring, Member member) {
        return ring.members().stream()
                .filter(other -> world.isServing(other)
                        && world.report(other)
                                .filter(told -> told.hears(member))
                                .isPresent())
                .findFirst();
    }

    private static Wait cutOff(Member member, Member other) {
        return new Wait(
                Check.OPERATOR_CUT_OFF,
                "Pod/" + member.getName(),
                "the operator does not hear " + member.getName() + " for longer than spec.healing.replaceAfter, but "
                        + other.getName() + " does: it serves, and nobody takes its place",
                "the operator reaches the pod again; a network policy may stand between them");
    }

    private static Wait nowhere(Observation world, Ring ring, Member member) {
        return new Wait(
                Check.NOWHERE_TO_MOVE,
                "Pod/" + member.getName(),
                member.getName()
                        + " is down for longer than spec.healing.replaceAfter, but without it there are "
                        + remaining(ring, member) + " members for "
                        + world.spec().replicationFactor() + " copies: nobody can take its place",
                "it comes back; or raise spec.replicas, so that others take over what it holds; "
                        + RecoveryRequest.hint(world));
    }

    private static boolean isOverdue(Observation world, Member member) {
        Healing healing = world.spec().healing();
        return member.getState() != MemberState.REPLACED
                && !world.hasLostStore(member)
                && world.pod(member.getName())
                        .filter(pod -> pod.isUp() || pod.isUndecided())
                        .isEmpty()
                && hasListened(world)
                && isOver(downSince(world, member), healing.replaceAfter(), world.now());
    }

    private static boolean isOver(Optional<Instant> since, String time, Instant now) {
        Duration least = Durations.parse(time).orElseThrow();
        return since.filter(begin -> !begin.plus(least).isAfter(now)).isPresent();
    }

    private static Optional<Instant> downSince(Observation world, Member member) {
        KvClusterStatus status = world.cluster().getStatus();
        return Optional.ofNullable(status).stream()
                .flatMap(known -> known.members().stream())
                .filter(known -> member.getStoreId().equals(known.storeId()) && !known.live())
                .findFirst()
                .map(MemberStatus::since)
                .flatMap(DownMembers::instant);
    }

    private static Optional<Instant> instant(String text) {
        try {
            return Optional.of(Instant.parse(text));
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }

    private static long remaining(Ring ring, Member without) {
        return ring.members().stream()
                .filter(member -> member.getIndex() != without.getIndex()
                        && (member.getState() == MemberState.NORMAL || member.getState() == MemberState.JOINING))
                .count();
    }
}
