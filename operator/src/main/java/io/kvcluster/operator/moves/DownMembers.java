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
 * Finds members that have been down for longer than {@code replaceAfter}. Their disks may be intact and other members
 * may still reach them, so they are replaced as unreachable, never as lost.
 *
 * <p>The status records when a member went down, so the timer survives operator restarts. A newly started operator
 * first watches for {@code downAfter}, because the member may have recovered.
 */
final class DownMembers {
    private DownMembers() {}

    /** Returns whether the member is due for replacement and enough members remain to take over its partitions. */
    static boolean isDue(Observation observation, Ring ring, Member member) {
        return isOverdue(observation, member)
                && peerThatReaches(observation, ring, member).isEmpty()
                && remaining(ring, member) >= observation.spec().replicationFactor();
    }

    /** Returns a wait for each overdue member that cannot be replaced. */
    static List<Wait> blockedReplacements(Observation observation, Ring ring) {
        return ring.members().stream()
                .filter(member -> isOverdue(observation, member) && !isDue(observation, ring, member))
                .map(member -> peerThatReaches(observation, ring, member)
                        .map(other -> cutOff(member, other))
                        .orElseGet(() -> blockedReplacements(observation, ring, member)))
                .toList();
    }

    /** Neither the operator, nor the kubelet, nor a serving member has reached the member for at least this long. */
    static boolean isUnreachableFor(Observation observation, Ring ring, Member member, Duration least) {
        return observation
                        .pod(member.getName())
                        .filter(pod -> pod.isUp() || pod.isLivenessUnknown() || (pod.isReady() && !pod.isTerminating()))
                        .isEmpty()
                && peerThatReaches(observation, ring, member).isEmpty()
                && hasWatchedLongEnough(observation)
                && downSince(observation, member)
                        .filter(since -> !since.plus(least).isAfter(observation.now()))
                        .isPresent();
    }

    /** Returns whether this process has watched the nodes long enough to have a report from every live one. */
    static boolean hasWatchedLongEnough(Observation observation) {
        return hasElapsed(
                observation.watchedSince(), observation.spec().healing().downAfter(), observation.now());
    }

    /** Returns a serving member that can reach this one, which shows that only the operator is cut off from it. */
    private static Optional<Member> peerThatReaches(Observation observation, Ring ring, Member member) {
        return ring.members().stream()
                .filter(other -> observation.isServing(other)
                        && observation
                                .report(other)
                                .filter(nodeReport -> nodeReport.canReach(member))
                                .isPresent())
                .findFirst();
    }

    private static Wait cutOff(Member member, Member other) {
        return new Wait(
                Check.OPERATOR_CUT_OFF,
                "Pod/" + member.getName(),
                "the operator has been unable to reach " + member.getName()
                        + " for longer than spec.healing.replaceAfter, but " + other.getName()
                        + " can reach it, so it is not replaced",
                "restore connectivity from the operator to the pod; check the network policies");
    }

    private static Wait blockedReplacements(Observation observation, Ring ring, Member member) {
        return new Wait(
                Check.NOWHERE_TO_MOVE,
                "Pod/" + member.getName(),
                member.getName()
                        + " has been down for longer than spec.healing.replaceAfter but cannot be replaced: only "
                        + remaining(ring, member) + " members would remain for replication factor "
                        + observation.spec().replicationFactor(),
                "restore the pod, or increase spec.replicas so that a new member can take over its partitions; "
                        + RecoveryRequest.hint(observation));
    }

    private static boolean isOverdue(Observation observation, Member member) {
        Healing healing = observation.spec().healing();
        return member.getState() != MemberState.REPLACED
                && !observation.hasLostStore(member)
                && observation
                        .pod(member.getName())
                        .filter(pod -> pod.isUp() || pod.isLivenessUnknown())
                        .isEmpty()
                && hasWatchedLongEnough(observation)
                && hasElapsed(downSince(observation, member), healing.replaceAfter(), observation.now());
    }

    private static boolean hasElapsed(Optional<Instant> since, String time, Instant now) {
        Duration least = Durations.parse(time).orElseThrow();
        return since.filter(begin -> !begin.plus(least).isAfter(now)).isPresent();
    }

    private static Optional<Instant> downSince(Observation observation, Member member) {
        KvClusterStatus status = observation.cluster().getStatus();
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
