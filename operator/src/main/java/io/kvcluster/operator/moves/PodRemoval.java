package io.kvcluster.operator.moves;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.operator.volumes.Pvcs;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.change.DrainProof;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether a StatefulSet can be scaled down. Every pod to be removed needs a PVC that is labelled as drained,
 * and a live report from the pod overrides the label. A member's store without such evidence is treated as holding
 * data, whatever the pod's name.
 */
public final class PodRemoval {
    public sealed interface Verdict {}

    /** The stores of the pods to be removed hold no data. */
    public record Allowed() implements Verdict {}

    /** Allowed once these PVCs are labelled as drained. */
    public record MarkDrainedFirst(List<RingMoves.DrainMark> marks) implements Verdict {
        public MarkDrainedFirst {
            marks = List.copyOf(marks);
        }
    }

    public record Blocked(Wait reason) implements Verdict {}

    private PodRemoval() {}

    /**
     * @param from the current replica count of the StatefulSet
     * @param to the target replica count
     */
    public static Verdict of(Observation observation, String statefulSet, int from, int to) {
        List<RingMoves.DrainMark> marks = new ArrayList<>();
        for (int ordinal = to; ordinal < from; ordinal++) {
            String pod = Names.pod(statefulSet, ordinal);
            Optional<String> excluded = observation
                    .pod(pod)
                    .flatMap(PodView::report)
                    .map(NodeReport::storeId)
                    .filter(store -> observation
                            .ring()
                            .filter(ring -> ring.isExcluded(store))
                            .isPresent());
            if (excluded.isPresent()) {
                return new Blocked(DesiredMembers.excluded(observation, pod, excluded.get()));
            }
            Optional<String> obstacle = obstacle(observation, pod);
            if (obstacle.isPresent()) {
                return new Blocked(
                        new Wait(
                                Check.POD_NOT_DRAINED,
                                "Pod/" + pod,
                                pod + " cannot be removed: " + obstacle.get(),
                                "keep the pod running until it reports that it is drained, or increase spec.replicas to keep it"));
            }
            unmarked(observation, pod).ifPresent(marks::add);
        }
        return marks.isEmpty() ? new Allowed() : new MarkDrainedFirst(marks);
    }

    private static Optional<String> obstacle(Observation observation, String name) {
        boolean member = observation.ring().stream()
                .flatMap(ring -> ring.members().stream())
                .anyMatch(each -> each.getName().equals(name));
        if (member) {
            return Optional.of("it is still a ring member");
        }
        Optional<NodeReport> report = observation.pod(name).flatMap(PodView::report);
        return report.isPresent() ? obstacle(observation, report.get()) : obstacleWithoutReport(observation, name);
    }

    /**
     * The report's epoch needs no check. It was checked when the store left the ring, and the store has received no
     * data since.
     */
    private static Optional<String> obstacle(Observation observation, NodeReport nodeReport) {
        if (!nodeReport.hasStore()) {
            return Optional.of("it has not opened its store yet");
        }
        if (observation
                .ring()
                .flatMap(ring -> ring.member(nodeReport.storeId()))
                .isPresent()) {
            return Optional.of("its store " + nodeReport.storeId() + " is a member of the ring");
        }
        if (nodeReport.hasNewStore()) {
            return Optional.empty();
        }
        if (observation
                .ring()
                .map(Ring::clusterId)
                .filter(nodeReport.clusterId()::equals)
                .isEmpty()) {
            return Optional.of("its data belongs to an unknown cluster");
        }
        Optional<DrainProof> drain = nodeReport.moves().drain();
        if (drain.isEmpty()) {
            return Optional.of("it has not reported whether it is drained");
        }
        boolean nothing = drain.get().ownedPartitions() == 0
                && drain.get().heldRecords() == 0
                && drain.get().hints() == 0;
        return nothing
                ? Optional.empty()
                : Optional.of("it owns " + drain.get().ownedPartitions() + " partitions and holds "
                        + drain.get().heldRecords() + " records and "
                        + drain.get().hints() + " hints");
    }

    /** Decides from the PVC for a pod that does not report. A PVC without a cluster ID holds no cluster data. */
    private static Optional<String> obstacleWithoutReport(Observation observation, String pod) {
        if (observation.ring().isEmpty() && hasHistory(observation)) {
            return Optional.of("it is unreachable and the ring is unknown");
        }
        Optional<PersistentVolumeClaim> claim = Pvcs.ofPod(observation, pod);
        boolean needed = claim.filter(each ->
                        Pvcs.clusterId(each) != null && Pvcs.drained(each).isEmpty())
                .isPresent();
        return needed
                ? Optional.of("it is unreachable, and its volume belongs to the cluster and was not drained")
                : Optional.empty();
    }

    private static boolean hasHistory(Observation observation) {
        return observation.claims().stream().anyMatch(claim -> Pvcs.clusterId(claim) != null)
                || observation.pods().values().stream()
                        .flatMap(pod -> StoreReports.last(pod).stream())
                        .anyMatch(nodeReport -> !nodeReport.clusterId().isEmpty());
    }

    private static Optional<RingMoves.DrainMark> unmarked(Observation observation, String pod) {
        return observation
                .pod(pod)
                .flatMap(PodView::report)
                .map(NodeReport::storeId)
                .filter(storeId -> !Pvcs.isDrained(observation, pod, storeId))
                .flatMap(storeId -> RingMoves.mark(observation, pod, storeId));
    }
}
