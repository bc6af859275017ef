package io.kvcluster.operator.cluster;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.kvcluster.crd.Restore;
import io.kvcluster.operator.nodeadmin.NodeTarget;
import io.kvcluster.operator.observation.Archives;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.Owner;
import io.kvcluster.operator.restore.Import;
import io.kvcluster.operator.restore.RestoreWaits;
import io.kvcluster.operator.restore.StoredPlan;
import io.kvcluster.ring.Ring;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Plans the steps of a restore. The package {@code restore} describes its phases. */
final class RestorePlanner {
    private RestorePlanner() {}

    /**
     * Returns the stored plan if the first ring may load it. Otherwise adds the step or the wait that comes first. Call
     * it only when every pod has reported an empty store.
     */
    static Optional<StoredPlan> planForFirstRing(
            Observation observation, Restore source, List<Step> steps, List<Wait> waits) {
        Archives archives = new Archives(observation);
        if (archives.restoreVolumeProblem().isPresent()) {
            return Optional.empty();
        }
        Optional<ConfigMap> foreign = observation.restoreMap().filter(map -> !Owner.isOurs(observation.cluster(), map));
        if (foreign.isPresent()) {
            waits.add(NameConflict.waitFor(observation.cluster(), foreign.get()));
            return Optional.empty();
        }
        List<PodView> pods = observation.layout().pods().stream()
                .flatMap(name -> observation.pod(name).stream())
                .toList();
        if (!pods.stream().allMatch(pod -> archives.areCurrentIn(pod.pod().getMetadata()))) {
            waits.add(RestoreWaits.inProgress("the pods are restarting with the current location of the archive"));
            return Optional.empty();
        }
        String inputs = StoredPlan.inputs(observation.spec());
        // A plan with a cluster ID belongs to a ring that was never written, or that was lost with all its volumes.
        Optional<StoredPlan> plan = StoredPlan.of(observation)
                .filter(stored ->
                        stored.inputs().equals(inputs) && stored.clusterId().isEmpty());
        if (plan.isEmpty()) {
            pods.getFirst()
                    .target()
                    .ifPresent(node ->
                            steps.add(new Step.PlanRestore(node, source, inputs, lastFailure(observation, node))));
            return Optional.empty();
        }
        Optional<Wait> refusal = RestoreWaits.differentPolicy(
                        plan.get().planned(), NextRing.defaults(observation.spec()))
                .or(() -> RestoreWaits.otherNamespace(plan.get().planned(), observation))
                .or(() -> RestoreWaits.lostProtection(plan.get().planned(), observation));
        refusal.ifPresent(waits::add);
        return plan.filter(_ -> refusal.isEmpty());
    }

    /** Assigns the source partitions of a loading ring, and returns whether the next ring may clear {@code loading}. */
    static boolean load(Observation observation, Ring ring, List<Step> steps, List<Wait> waits) {
        Optional<StoredPlan> plan = StoredPlan.of(observation, ring);
        Optional<Restore> source = observation.spec().restoreSource();
        if (plan.isEmpty() || source.isEmpty()) {
            waits.add(plan.isEmpty() ? RestoreWaits.planLost(observation) : RestoreWaits.sourceRemoved());
            return false;
        }
        Import work = new Import(observation, ring, plan.get());
        if (work.isComplete()) {
            return true;
        }
        if (new Archives(observation).restoreVolumeProblem().isEmpty()) {
            work.assignments()
                    .forEach(assignment -> steps.add(new Step.AssignPartitions(
                            assignment, source.get(), plan.get().planned().getPlan())));
        }
        // One wait per check: all members usually have the same problem.
        Set<Check> reported = new HashSet<>();
        work.problems().forEach((pod, problem) -> {
            Wait wait = RestoreWaits.of(pod, problem, source.get(), true);
            if (reported.add(wait.check())) {
                waits.add(wait);
            }
        });
        waits.add(
                work.absentMembers().isEmpty()
                        ? RestoreWaits.inProgress("importing " + plan.get().point())
                        : RestoreWaits.membersAbsent(work.absentMembers()));
        return false;
    }

    /** Returns the failure that the status reports for this node and this generation of the spec. */
    private static Optional<Wait> lastFailure(Observation observation, NodeTarget node) {
        return Optional.ofNullable(observation.cluster().getStatus())
                .filter(status -> Objects.equals(
                        status.observedGeneration(),
                        observation.cluster().getMetadata().getGeneration()))
                .stream()
                .flatMap(status -> status.blockedBy().stream())
                .filter(blocker -> Check.RESTORE_FAILED.text().equals(blocker.check())
                        && ("Pod/" + node.pod()).equals(blocker.object()))
                .map(blocker -> new Wait(
                        Check.RESTORE_FAILED, blocker.object(), blocker.message(), String.valueOf(blocker.remedy())))
                .findFirst();
    }
}
