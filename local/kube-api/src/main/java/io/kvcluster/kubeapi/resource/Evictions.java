package io.kvcluster.kubeapi.resource;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.builtin.BuiltInKinds;
import io.kvcluster.kubeapi.error.ApiError;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.select.LabelSelector;
import io.kvcluster.kubeapi.store.ObjectKey;
import io.kvcluster.kubeapi.store.Transaction;
import java.time.Clock;
import java.util.List;
import java.util.Optional;

/**
 * Deletes a pod if its disruption budget allows it. The disruption controller maintains {@code
 * status.disruptionsAllowed}.
 */
final class Evictions {
    private static final String BUDGETS = BuiltInKinds.POD_DISRUPTION_BUDGET.resource();
    private static final int RETRY_AFTER_SECONDS = 10;

    private final Clock clock;
    private final Deletions deletions;

    Evictions(Clock clock, Deletions deletions) {
        this.clock = clock;
        this.deletions = deletions;
    }

    WriteResult evict(Transaction tx, String namespace, String name, ObjectNode eviction, WriteOptions options) {
        if (!Json.text(eviction, "metadata", "name").equals(name)) {
            throw ApiError.badRequest("name in URL does not match name in Eviction object");
        }
        ObjectNode pod = Writes.getOrThrow(tx, BuiltInKinds.POD, namespace, name);
        DeleteOptions requested = DeleteOptions.of(eviction.path("deleteOptions"));
        Deletions.checkPreconditions(BuiltInKinds.POD, pod, requested);
        boolean dryRun = options.dryRun() || requested.dryRun();
        if (!canIgnoreBudget(pod)) {
            budgetOf(tx, pod).ifPresent(budget -> consumeBudget(tx, budget, pod, dryRun));
        }
        if (!dryRun) {
            tx.put(Writes.key(BuiltInKinds.POD, namespace, name), withCondition(pod));
        }
        return deletions.delete(
                tx,
                BuiltInKinds.POD,
                namespace,
                name,
                new DeleteOptions(dryRun, requested.graceSeconds(), requested.propagation(), "", ""));
    }

    private static boolean canIgnoreBudget(ObjectNode pod) {
        return List.of("Succeeded", "Failed", "Pending").contains(Json.text(pod, "status", "phase"))
                || Json.metadata(pod).has("deletionTimestamp");
    }

    private static Optional<ObjectNode> budgetOf(Transaction tx, ObjectNode pod) {
        List<ObjectNode> all = tx.list(BUDGETS, Json.text(pod, "metadata", "namespace")).stream()
                .filter(budget ->
                        LabelSelector.of(Json.at(budget, "spec", "selector")).test(pod))
                .toList();
        if (all.size() > 1) {
            throw ApiError.multipleDisruptionBudgets();
        }
        return all.stream().findFirst();
    }

    private static void consumeBudget(Transaction tx, ObjectNode budget, ObjectNode pod, boolean dryRun) {
        String name = Json.text(budget, "metadata", "name");
        long desired = Json.at(budget, "status", "desiredHealthy").asLong();
        long healthy = Json.at(budget, "status", "currentHealthy").asLong();
        boolean always = Json.text(budget, "spec", "unhealthyPodEvictionPolicy").equals("AlwaysAllow");
        if (!isReady(pod) && (always || healthy >= desired && desired > 0)) {
            return; // Evicting a pod that is not ready does not consume the budget.
        }
        if (Json.at(budget, "status", "observedGeneration").asLong()
                < Json.at(budget, "metadata", "generation").asLong()) {
            throw ApiError.disruptionBudgetViolation(
                    "The disruption budget " + name + " is still being processed by the server.", RETRY_AFTER_SECONDS);
        }
        long allowed = Json.at(budget, "status", "disruptionsAllowed").asLong();
        if (allowed <= 0) {
            throw ApiError.disruptionBudgetViolation(
                    "The disruption budget " + name + " needs " + desired + " healthy pods and has " + healthy
                            + " currently",
                    0);
        }
        if (!dryRun) {
            ObjectNode spent = budget.deepCopy();
            Json.child(spent, "status").put("disruptionsAllowed", allowed - 1);
            tx.put(new ObjectKey(BUDGETS, Json.text(budget, "metadata", "namespace"), name), Json.normalised(spent));
        }
    }

    private static boolean isReady(ObjectNode pod) {
        for (JsonNode condition : Json.at(pod, "status", "conditions")) {
            if (Json.text(condition, "type").equals("Ready")) {
                return Json.text(condition, "status").equals("True");
            }
        }
        return false;
    }

    private ObjectNode withCondition(ObjectNode pod) {
        ObjectNode next = pod.deepCopy();
        ArrayNode conditions = Json.childArray(Json.child(next, "status"), "conditions");
        conditions
                .addObject()
                .put("type", "DisruptionTarget")
                .put("status", "True")
                .put("reason", "EvictionByEvictionAPI")
                .put("message", "Eviction API: evicting")
                .put("lastTransitionTime", Writes.timestamp(clock));
        return next;
    }
}
