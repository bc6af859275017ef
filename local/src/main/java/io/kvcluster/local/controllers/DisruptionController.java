package io.kvcluster.local.controllers;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.builtin.BuiltInKinds;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.ResourceKind;
import io.kvcluster.kubeapi.resource.Resources;
import io.kvcluster.kubeapi.resource.WriteOptions;
import io.kvcluster.kubeapi.select.LabelSelector;
import java.util.List;

/** Updates the status of PodDisruptionBudgets, which the API server uses to admit evictions. */
final class DisruptionController implements Controller {
    private static final WriteOptions OPTIONS = WriteOptions.forManager("disruption-controller");

    @Override
    public void reconcile(Resources resources) {
        ResourceKind kind = BuiltInKinds.POD_DISRUPTION_BUDGET;
        for (ObjectNode budget : resources.list(kind, "")) {
            LabelSelector selector = LabelSelector.of(Json.at(budget, "spec", "selector"));
            List<ObjectNode> pods = resources.list(BuiltInKinds.POD, KubeObject.namespace(budget)).stream()
                    .filter(selector)
                    .toList();
            int healthy = (int) pods.stream()
                    .filter(pod -> StatefulSetController.isReady(pod) && !KubeObject.isDeleting(pod))
                    .count();
            int wanted = expectedPods(resources, pods);
            int desired = desiredHealthy(budget, wanted);
            ObjectNode status = Json.child(budget.deepCopy(), "status");
            status.put("expectedPods", isCount(budget, "minAvailable") ? pods.size() : wanted)
                    .put("currentHealthy", healthy)
                    .put("desiredHealthy", desired)
                    .put("disruptionsAllowed", Math.max(0, healthy - desired));
            status.set("observedGeneration", Json.at(budget, "metadata", "generation"));
            if (!Json.normalised(status).equals(budget.path("status"))) {
                resources.edit(
                        kind,
                        KubeObject.namespace(budget),
                        KubeObject.name(budget),
                        "status",
                        OPTIONS,
                        object -> object.set("status", status));
            }
        }
    }

    /**
     * Returns the total desired replicas of the StatefulSets that own these pods. As in Kubernetes, a StatefulSet that
     * currently has no pods is not counted.
     */
    private static int expectedPods(Resources resources, List<ObjectNode> pods) {
        return pods.stream()
                .flatMap(pod -> resources.list(BuiltInKinds.STATEFUL_SET, KubeObject.namespace(pod)).stream()
                        .filter(set -> KubeObject.isOwnedBy(pod, set)))
                .distinct()
                .mapToInt(set -> Json.at(set, "spec", "replicas").asInt(1))
                .sum();
    }

    private static boolean isCount(JsonNode budget, String field) {
        return Json.at(budget, "spec", field).isNumber();
    }

    private static int desiredHealthy(JsonNode budget, int pods) {
        JsonNode least = Json.at(budget, "spec", "minAvailable");
        if (Json.present(least)) {
            return resolveIntOrPercent(least, pods);
        }
        JsonNode most = Json.at(budget, "spec", "maxUnavailable");
        return Json.present(most) ? Math.max(0, pods - resolveIntOrPercent(most, pods)) : 0;
    }

    private static int resolveIntOrPercent(JsonNode value, int pods) {
        String text = value.asText();
        return text.endsWith("%")
                ? (int) Math.ceil(Integer.parseInt(text.substring(0, text.length() - 1)) * pods / 100.0)
                : value.asInt();
    }
}
