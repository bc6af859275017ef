package io.kvcluster.operator.cluster;

import io.kvcluster.operator.nodeadmin.CallResult;
import io.kvcluster.operator.nodeadmin.NodeAdmin;
import io.kvcluster.operator.nodeadmin.NodeTarget;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.restore.RestoreWaits;
import io.kvcluster.operator.restore.StoredPlan;
import io.kvcluster.proto.backup.PlanRestoreResponse;
import io.kvcluster.proto.backup.RestorePartitionsRequest;
import io.kvcluster.proto.backup.RestorePartitionsResponse;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** Runs the steps of a restore that call a node. Each method returns the waits to report. */
final class RestoreCalls {
    private final NodeAdmin nodes;

    RestoreCalls(NodeAdmin nodes) {
        this.nodes = nodes;
    }

    /**
     * Polls the node for a plan. <b>Must</b>: the plan is stored only if uncached reads still call for it. Otherwise a
     * stale cache could replace the plan of a ring that is already loading.
     *
     * @param store runs the step that stores the plan
     */
    List<Wait> plan(
            Step.PlanRestore step, Supplier<StepRunner.Recheck> recheck, Function<Step.StorePlan, List<Wait>> store) {
        String pod = step.node().pod();
        return switch (nodes.backupService(step.node()).planRestore(StoredPlan.request(step.source()))) {
            case CallResult.Failed<PlanRestoreResponse>(String why) -> List.of(RestoreWaits.callFailed(pod, why));
            case CallResult.Responded<PlanRestoreResponse>(PlanRestoreResponse response) ->
                switch (response.getResultCase()) {
                    case RESULT_NOT_SET ->
                        RestoreWaits.planning(pod, response.getProgress()).or(step::lastFailure).stream()
                                .toList();
                    case PROBLEM -> List.of(RestoreWaits.of(pod, response.getProblem(), step.source(), false));
                    case PLANNED -> {
                        StepRunner.Recheck fresh = recheck.get();
                        StoredPlan plan = new StoredPlan(
                                response.getPlanned(), StoredPlan.point(step.source()), step.inputs(), "");
                        yield fresh.plan().steps().stream().anyMatch(step::isSameAs)
                                ? store.apply(new Step.StorePlan(
                                        plan,
                                        plan.toConfigMap(fresh.observation()),
                                        fresh.observation().restoreMap().isPresent()))
                                : List.of();
                    }
                };
        };
    }

    List<Wait> assign(Step.AssignPartitions step) {
        NodeTarget node = step.assignment().node();
        RestorePartitionsRequest request = RestorePartitionsRequest.newBuilder()
                .setPlan(step.plan())
                .addAllPartitions(step.assignment().partitions())
                .build();
        return switch (nodes.backupService(node).restorePartitions(request)) {
            case CallResult.Failed<RestorePartitionsResponse>(String why) ->
                List.of(RestoreWaits.callFailed(node.pod(), why));
            case CallResult.Responded<RestorePartitionsResponse>(RestorePartitionsResponse response) ->
                response.hasProblem()
                        ? List.of(RestoreWaits.of(node.pod(), response.getProblem(), step.source(), true))
                        : List.of();
        };
    }
}
