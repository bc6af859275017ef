package io.kvcluster.local.controllers;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.builtin.BuiltInKinds;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.resource.Resources;
import io.kvcluster.kubeapi.resource.WriteOptions;
import io.kvcluster.kubeapi.select.LabelSelector;
import java.time.Clock;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Assigns each pod to the Kubernetes node with the fewest pods among those that match its node selector and required
 * node affinity.
 */
final class Scheduler implements Controller {
    private static final WriteOptions OPTIONS = WriteOptions.forManager("scheduler");

    private final EventRecorder events;
    private final Clock clock;

    Scheduler(EventRecorder events, Clock clock) {
        this.events = events;
        this.clock = clock;
    }

    @Override
    public void reconcile(Resources resources) {
        for (ObjectNode pod : resources.list(BuiltInKinds.POD, "")) {
            if (Json.text(pod, "spec", "nodeName").isEmpty() && !KubeObject.isDeleting(pod)) {
                schedule(resources, pod);
            }
        }
    }

    private void schedule(Resources resources, ObjectNode pod) {
        List<ObjectNode> nodes = resources.list(BuiltInKinds.NODE, "");
        List<ObjectNode> pods = resources.list(BuiltInKinds.POD, "");
        Optional<ObjectNode> best = nodes.stream()
                .filter(node -> !Json.at(node, "spec", "unschedulable").asBoolean(false))
                .filter(node -> fits(pod, node))
                .min(Comparator.comparing((ObjectNode node) -> podCount(node, pods))
                        .thenComparing(KubeObject::name));
        if (best.isEmpty()) {
            markUnschedulable(resources, pod, nodes.size());
            return;
        }
        String node = KubeObject.name(best.get());
        resources.edit(
                BuiltInKinds.POD,
                KubeObject.namespace(pod),
                KubeObject.name(pod),
                "",
                OPTIONS,
                object -> Json.child(object, "spec").put("nodeName", node));
        setScheduledCondition(resources, pod, "True", "", "");
        events.normal(
                pod,
                "Scheduled",
                "Successfully assigned " + KubeObject.namespace(pod) + "/" + KubeObject.name(pod) + " to " + node);
    }

    private static long podCount(ObjectNode node, List<ObjectNode> pods) {
        return pods.stream()
                .filter(pod -> Json.text(pod, "spec", "nodeName").equals(KubeObject.name(node)))
                .count();
    }

    private static boolean fits(ObjectNode pod, ObjectNode node) {
        JsonNode selector = Json.at(pod, "spec", "nodeSelector");
        if (!LabelSelector.ofLabels(selector).test(node)) {
            return false;
        }
        JsonNode terms = Json.at(
                pod,
                "spec",
                "affinity",
                "nodeAffinity",
                "requiredDuringSchedulingIgnoredDuringExecution",
                "nodeSelectorTerms");
        if (terms.isEmpty()) {
            return true;
        }
        for (JsonNode term : terms) {
            if (LabelSelector.of(term).test(node)) {
                return true;
            }
        }
        return false;
    }

    private void markUnschedulable(Resources resources, ObjectNode pod, int nodes) {
        if (KubeObject.condition(pod, "PodScheduled").equals("False")) {
            return;
        }
        String message =
                "0/" + nodes + " nodes are available: " + nodes + " node(s) didn't match Pod's node affinity/selector.";
        setScheduledCondition(resources, pod, "False", "Unschedulable", message);
        events.warning(pod, "FailedScheduling", message);
    }

    private void setScheduledCondition(
            Resources resources, ObjectNode pod, String status, String reason, String message) {
        String now = clock.instant().truncatedTo(ChronoUnit.SECONDS).toString();
        resources.edit(BuiltInKinds.POD, KubeObject.namespace(pod), KubeObject.name(pod), "status", OPTIONS, object -> {
            var conditions = Json.childArray(Json.child(object, "status"), "conditions");
            for (int i = conditions.size() - 1; i >= 0; i--) {
                if (Json.text(conditions.get(i), "type").equals("PodScheduled")) {
                    conditions.remove(i);
                }
            }
            ObjectNode condition = conditions
                    .addObject()
                    .put("type", "PodScheduled")
                    .put("status", status)
                    .put("lastTransitionTime", now);
            if (!reason.isEmpty()) {
                condition.put("reason", reason).put("message", message);
            }
        });
    }
}
