package io.kvcluster.operator.link;

import io.kvcluster.crd.Link;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.HeldSettings;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.NodeStatefulSet;
import io.kvcluster.proto.ring.Mode;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingCheck;
import io.kvcluster.ring.change.LinkChange;
import io.kvcluster.ring.change.RingChange;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Decides when a cluster without a link becomes a primary. */
final class LinkCreation {
    private LinkCreation() {}

    static Optional<LinkPlan.Action> decide(Observation observation, Ring ring, Link wanted, List<Wait> waits) {
        Optional<Wait> obstacle = earlierRefusal(observation)
                .or(() -> pendingChange(observation, ring, wanted).map(LinkCreation::pending));
        if (obstacle.isPresent()) {
            waits.add(obstacle.get());
            return Optional.empty();
        }
        String id = RingChange.uniqueId(ring);
        RingCheck next = LinkChange.create(ring, LinkPlan.desired(wanted), id);
        if (next instanceof RingCheck.Invalid invalid) {
            waits.add(refused(invalid.message(), "remove the cause, or remove spec.link"));
            return Optional.empty();
        }
        return Optional.of(new LinkPlan.Write(next, "create link " + id + " to " + wanted.address()));
    }

    /** Returns the value of {@link LinkPlan.REFUSAL_ANNOTATION} for the current spec. */
    static String refusal(Observation observation, long raftKeys) {
        return generationPrefix(observation) + raftKeys;
    }

    private static String generationPrefix(Observation observation) {
        return observation.cluster().getMetadata().getGeneration() + ":";
    }

    /** Each attempt makes every node examine all its keys, so there is one per generation of the spec. */
    private static Optional<Wait> earlierRefusal(Observation observation) {
        String prefix = generationPrefix(observation);
        return observation
                .ringMap()
                .map(map -> map.getMetadata().getAnnotations())
                .map(annotations -> annotations.get(LinkPlan.REFUSAL_ANNOTATION))
                .filter(value -> value.startsWith(prefix))
                .map(
                        value -> refused(
                                "Raft controls at least " + value.substring(prefix.length())
                                        + " of the keys under spec.link.multiWriterPrefixes, because they were used with level strong, with a condition or in single-leader mode",
                                "choose prefixes without such keys, or delete the keys and wait until their tombstones are collected; the operator tries again after any change to the spec"));
    }

    /** Returns the change that must finish first, because the link would forbid or hold it. */
    private static Optional<String> pendingChange(Observation observation, Ring ring, Link wanted) {
        if (ring.isLoading()) {
            return Optional.of("the restore is complete");
        }
        if (HeldSettings.changesPolicy(observation.requestedSpec(), ring)) {
            return Optional.of("spec.conflictResolution is applied");
        }
        if (wanted.multiWriterPrefixes().isEmpty()) {
            return Optional.empty();
        }
        if (ring.table().getMode() != Mode.LEADERLESS
                || ring.defaults().getConsistency().equals("strong")
                || !ring.defaults().getDurability().equals("Fsync")) {
            return Optional.of("spec.mode, spec.defaultConsistency and spec.durability are applied");
        }
        // A pod's durability is fixed when it starts.
        Set<String> current = NodeStatefulSet.currentPodHashes(observation.spec());
        return observation.pods().values().stream().allMatch(pod -> current.contains(pod.podHash()))
                ? Optional.empty()
                : Optional.of("every pod has restarted with the current spec");
    }

    private static Wait pending(String condition) {
        return new Wait(
                Check.LINK_PENDING,
                "spec.link",
                "the link is created once " + condition,
                Wait.NO_ACTION + "if this persists, check the other entries of status.blockedBy");
    }

    private static Wait refused(String why, String remedy) {
        return new Wait(Check.LINK_REFUSED, "spec.link", "the link was not created: " + why, remedy);
    }
}
