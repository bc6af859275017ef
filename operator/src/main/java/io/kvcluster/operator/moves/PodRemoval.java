package io.kvcluster.operator.moves;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.operator.volumes.Claims;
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
    public record FirstMark(List<RingMoves.Mark> marks) implements Verdict {
        public FirstMark {
            marks = List.copyOf(marks);
        }
    }

    public record Held(Wait reason) implements Verdict {}

    private PodRemoval() {}

    /**
     * @param from the current replica count of the StatefulSet
     * @param to the target replica count
     */
    public static Verdict of(Observation world, String statefulSet, int from, int to) {
        List<RingMoves.Mark> marks = new ArrayList<>();
        for (int ordinal = to; ordinal < from; ordinal++) {
            String pod = Names.pod(statefulSet, ordinal);
            Optional<String> excluded = world.pod(pod)
                    .flatMap(PodView::report)
                    .map(NodeReport::storeId)
                    .filter(store ->
                            world.ring().filter(ring -> ring.isExcluded(store)).isPresent());
            if (excluded.isPresent()) {
                return new Held(DesiredMembers.excluded(world, pod, excluded.get()));
            }
            Optional<String> obstacle = obstacle(world, pod);
            if (obstacle.isPresent()) {
                return new Held(
                        new Wait(
                                Check.POD_NOT_DRAINED,
                                "Pod/" + pod,
                                pod + " cannot be removed: " + obstacle.get(),
                                "keep the pod running until it reports that it is drained, or increase spec.replicas to keep it"));
            }
            unmarked(world, pod).ifPresent(marks::add);
        }
        return marks.isEmpty() ? new Allowed() : new FirstMark(marks);
    }

    private static Optional<String> obstacle(Observation world, String name) {
        boolean member = world.ring().stream()
                .flatMap(ring -> ring.members().stream())
                .anyMatch(each -> each.getName().equals(name));
        if (member) {
            return Optional.of("it is still a ring member");
        }
        Optional<NodeReport> heard = world.pod(name).flatMap(PodView::report);
        return heard.isPresent() ? obstacle(world, heard.get()) : silent(world, name);
    }

    /**
     * The report's epoch needs no check. It was checked when the store left the ring, and the store has received no
     * data since.
     */
    private static Optional<String> obstacle(Observation world, NodeReport told) {
        if (!told.hasStore()) {
            return Optional.of("it has not opened its store yet");
        }
        if (world.ring().flatMap(ring -> ring.member(told.storeId())).isPresent()) {
            return Optional.of("its store " + told.storeId() + " is a member of the ring");
        }
        if (told.isOfNewStore()) {
            return Optional.empty();
        }
        if (world.ring().map(Ring::clusterId).filter(told.clusterId()::equals).isEmpty()) {
            return Optional.of("its data belongs to an unknown cluster");
        }
        Optional<DrainProof> drain = told.moves().drain();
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
    private static Optional<String> silent(Observation world, String pod) {
        if (world.ring().isEmpty() && hasHistory(world)) {
            return Optional.of("it is unreachable and the ring is unknown");
        }
        Optional<PersistentVolumeClaim> claim = Claims.ofPod(world, pod);
        boolean needed = claim.filter(each ->
                        Claims.clusterId(each) != null && Claims.drained(each).isEmpty())
                .isPresent();
        return needed
                ? Optional.of("it is unreachable, and its volume belongs to the cluster and was not drained")
                : Optional.empty();
    }

    private static boolean hasHistory(Observation world) {
        return world.claims().stream().anyMatch(claim -> Claims.clusterId(claim) != null)
                || world.pods().values().stream()
                        .flatMap(pod -> StoreReports.last(pod).stream())
                        .anyMatch(told -> !told.clusterId().isEmpty());
    }

    private static Optional<RingMoves.Mark> unmarked(Observation world, String pod) {
        return world.pod(pod)
                .flatMap(PodView::report)
                .map(NodeReport::storeId)
                .filter(storeId -> !Claims.isDrained(world, pod, storeId))
                .flatMap(storeId -> RingMoves.mark(world, pod, storeId));
    }
}
