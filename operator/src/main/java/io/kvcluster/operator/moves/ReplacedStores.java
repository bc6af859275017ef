package io.kvcluster.operator.moves;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.operator.volumes.Pvcs;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.ring.Ring;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Selects the members to replace: those whose disk is known to be lost, and those that have been down too long ({@link
 * DownMembers}).
 *
 * <p>A member's PVC carries the cluster ID. If the member's pod has a different store on a PVC without that ID, the old
 * PVC and its volume were deleted. A different store on the same PVC proves nothing, so an administrator must confirm
 * that loss.
 *
 * <p>At most 10% of the members, but at least one, are replaced per hour, because a faulty StorageClass could give
 * every pod an empty store simultaneously. Replacement times are kept in an annotation on the ring ConfigMap and
 * written atomically with the ring.
 */
public final class ReplacedStores {
    private static final Duration WINDOW = Duration.ofHours(1);

    private ReplacedStores() {}

    /** Returns the store IDs to replace, each mapped to whether its disk is known to be lost. */
    static Map<String, Boolean> of(Observation observation, Ring ring, List<Wait> waits) {
        Map<String, Boolean> gone = new TreeMap<>();
        int budget = Math.max(1, ring.members().size() / 10)
                - recentReplacements(observation.ringMap(), observation.now()).size();
        for (Member member : ring.members()) {
            boolean replaceable = isReplaceable(observation, member);
            boolean due = replaceable || DownMembers.isDue(observation, ring, member);
            if (member.getState() == MemberState.REPLACED) {
                boolean known = member.getDiskGone() || isConfirmedLost(observation, member);
                if (!known && isOnOtherClaim(observation, member)) {
                    known = !waitsForOnlyCopy(observation, ring, member, waits);
                }
                if (known || observation.report(member).isEmpty()) {
                    gone.put(member.getStoreId(), known);
                }
            } else if (isConfirmedLost(observation, member)) {
                gone.put(member.getStoreId(), true);
            } else if (replaceable && waitsForOnlyCopy(observation, ring, member, waits)) {
                continue;
            } else if (due && (budget > 0 || isRebuilding(ring))) {
                budget--;
                gone.put(member.getStoreId(), replaceable);
            } else if (due) {
                waits.add(limited(observation, member, replaceable));
            }
        }
        return gone;
    }

    private static boolean waitsForOnlyCopy(Observation observation, Ring ring, Member member, List<Wait> waits) {
        if (!mayHoldOnlyCopy(observation, ring, member)) {
            return false;
        }
        waits.add(new Wait(
                Check.ONLY_COPY_LOST,
                "Pod/" + member.getName(),
                member.getName() + " lost store " + member.getStoreId()
                        + " and may have been the leader. With quorums.write 1, acknowledged writes may exist only on that store,"
                        + " so it is not replaced automatically",
                "restore its volume; or accept the loss with " + RecoveryRequest.command(observation) + ", or with "
                        + replaceCommand(observation, member)));
        return true;
    }

    /** Returns the command that confirms the loss of the member's store. It overwrites an earlier confirmation. */
    public static String replaceCommand(Observation observation, Member member) {
        return "kubectl annotate --overwrite kvc " + observation.key().name() + " -n "
                + observation.key().namespace() + " " + Labels.REPLACE_STORE + "=" + member.getStoreId();
    }

    /** A single leader with write quorum 1 acknowledges writes alone. If another live member leads, that member has them all. */
    static boolean mayHoldOnlyCopy(Observation observation, Ring ring, Member member) {
        return IntStream.range(0, ring.partitions())
                .filter(p -> ring.hasSingleLeader(p) && ring.write(p) == 1 && ring.isReplica(p, member.getStoreId()))
                .anyMatch(p -> ring.holders(p).stream()
                        .flatMap(other -> observation.report(other).stream())
                        .noneMatch(report -> report.load().ledGroups().containsKey(p)));
    }

    /** The rebuild after a forced recovery has not finished. The hourly limit does not apply to it. */
    static boolean isRebuilding(Ring ring) {
        return ring.members().stream().anyMatch(member -> ring.isExcluded(member.getStoreId()));
    }

    /** Returns whether no replacement is in progress or due. */
    static boolean hasNoReplacement(Observation observation, Ring ring) {
        return ring.members().stream()
                .noneMatch(member -> member.getState() == MemberState.REPLACED
                        || isReplaceable(observation, member)
                        || DownMembers.isDue(observation, ring, member)
                        || isConfirmedLost(observation, member));
    }

    /** Returns whether the member's pod runs with a different store on a new PVC. */
    public static boolean isReplaceable(Observation observation, Member member) {
        return member.getState() != MemberState.REPLACED && isOnOtherClaim(observation, member);
    }

    private static boolean isOnOtherClaim(Observation observation, Member member) {
        return observation.hasLostStore(member)
                && Pvcs.ofPod(observation, member.getName())
                        .filter(claim -> Pvcs.clusterId(claim) == null)
                        .isPresent();
    }

    /**
     * Returns whether an administrator named the store in the replace-store annotation. The annotation is ignored if
     * the store reports or its liveness is still unknown.
     */
    private static boolean isConfirmedLost(Observation observation, Member member) {
        Map<String, String> annotations = observation.cluster().getMetadata().getAnnotations();
        return annotations != null
                && member.getStoreId().equals(annotations.get(Labels.REPLACE_STORE))
                && observation.report(member).isEmpty()
                && observation
                        .pod(member.getName())
                        .filter(PodView::isLivenessUnknown)
                        .isEmpty();
    }

    private static Wait limited(Observation observation, Member member, boolean otherDisk) {
        return new Wait(
                Check.REPLACEMENTS_LIMITED,
                "Pod/" + member.getName(),
                member.getName()
                        + (otherDisk ? " has a new volume" : " has been down for longer than spec.healing.replaceAfter")
                        + ", but its replacement is delayed because the hourly limit (10% of members, at least one) has been reached",
                "wait until an hour after the last replacement, or replace this store now: "
                        + replaceCommand(observation, member));
    }

    /** Returns the updated replacement-times annotation, or empty if the next ring starts no replacement. */
    public static Optional<String> replacementTimes(Observation observation, Ring next) {
        long more = next.members().stream()
                .filter(member -> member.getState() == MemberState.REPLACED && !wasReplaced(observation, member))
                .filter(member -> !next.isExcluded(member.getStoreId()))
                .count();
        if (more == 0) {
            return Optional.empty();
        }
        List<String> times = new ArrayList<>(recentReplacements(observation.ringMap(), observation.now()));
        for (long i = 0; i < more; i++) {
            times.add(observation.now().toString());
        }
        return Optional.of(String.join(",", times));
    }

    private static boolean wasReplaced(Observation observation, Member member) {
        return observation
                .ring()
                .flatMap(ring -> ring.member(member.getStoreId()))
                .filter(before -> before.getState() == MemberState.REPLACED)
                .isPresent();
    }

    /** Returns the replacement times within the last hour. An unparsable time counts as recent. */
    private static List<String> recentReplacements(Optional<ConfigMap> map, Instant now) {
        String text = map.map(each -> each.getMetadata().getAnnotations())
                .map(annotations -> annotations.get(Labels.REPLACEMENT_TIMES))
                .orElse("");
        List<String> recent = new ArrayList<>();
        for (String time : text.split(",")) {
            if (!time.isBlank() && !isOutsideWindow(time, now)) {
                recent.add(time);
            }
        }
        return recent;
    }

    private static boolean isOutsideWindow(String time, Instant now) {
        try {
            return Instant.parse(time).plus(WINDOW).isBefore(now);
        } catch (DateTimeParseException _) {
            return false;
        }
    }
}
