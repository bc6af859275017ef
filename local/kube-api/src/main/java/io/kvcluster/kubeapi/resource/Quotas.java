package io.kvcluster.kubeapi.resource;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.builtin.BuiltInKinds;
import io.kvcluster.kubeapi.error.ApiError;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.ResourceKind;
import io.kvcluster.kubeapi.store.Transaction;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Enforces object count quotas by recounting the namespace's objects on every create. */
final class Quotas {
    private static final String RESOURCE = BuiltInKinds.RESOURCE_QUOTA.resource();
    private static final String COUNT = "count/";
    private static final Set<String> TERMINAL_PHASES = Set.of("Succeeded", "Failed");

    private Quotas() {}

    /** One limit of a quota and its current usage. */
    private record Limit(String name, long used, long hard) {}

    /** @throws ApiError 403 if one more object of this kind would exceed a quota */
    static void check(Transaction tx, ResourceKind kind, String namespace, String name) {
        for (ObjectNode quota : tx.list(RESOURCE, namespace)) {
            List<Limit> exceeded = limits(tx, quota).stream()
                    .filter(bound -> resource(bound.name()).equals(kind.resource()) && bound.used() >= bound.hard())
                    .toList();
            if (!exceeded.isEmpty()) {
                throw ApiError.forbidden(
                        kind.subject(name),
                        "exceeded quota: " + Json.text(quota, "metadata", "name") + ", requested: "
                                + formatLimits(exceeded, _ -> 1) + ", used: " + formatLimits(exceeded, Limit::used)
                                + ", limited: "
                                + formatLimits(exceeded, Limit::hard));
            }
        }
    }

    private static String formatLimits(List<Limit> bounds, ToLongFunction<Limit> number) {
        return bounds.stream()
                .map(bound -> bound.name() + "=" + number.applyAsLong(bound))
                .collect(Collectors.joining(","));
    }

    static ObjectNode status(Transaction tx, ObjectNode quota) {
        ObjectNode status = Json.object();
        ObjectNode hard = status.putObject("hard");
        ObjectNode used = status.putObject("used");
        for (Limit bound : limits(tx, quota)) {
            hard.put(bound.name(), String.valueOf(bound.hard()));
            used.put(bound.name(), String.valueOf(bound.used()));
        }
        return status;
    }

    /** Returns the quota's limits, ordered by name. */
    private static List<Limit> limits(Transaction tx, ObjectNode quota) {
        String namespace = Json.text(quota, "metadata", "namespace");
        Map<String, Limit> bounds = new TreeMap<>();
        Json.at(quota, "spec", "hard").properties().forEach(each -> {
            String name = each.getKey();
            long used = tx.list(resource(name), namespace).stream()
                    .filter(object ->
                            !name.equals("pods") || !TERMINAL_PHASES.contains(Json.text(object, "status", "phase")))
                    .count();
            bounds.put(name, new Limit(name, used, each.getValue().asLong()));
        });
        return List.copyOf(bounds.values());
    }

    private static String resource(String bound) {
        return bound.startsWith(COUNT) ? bound.substring(COUNT.length()) : bound;
    }
}
