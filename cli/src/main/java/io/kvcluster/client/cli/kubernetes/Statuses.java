package io.kvcluster.client.cli.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.stream.Collectors;

/** Reads the status of a KvCluster. */
public final class Statuses {
    private Statuses() {}

    /** Returns the condition, or a missing node. */
    public static JsonNode condition(JsonNode cluster, String type) {
        return cluster.at("/status/conditions")
                .valueStream()
                .filter(condition -> condition.path("type").asText().equals(type))
                .findFirst()
                .orElse(MissingNode.getInstance());
    }

    public static boolean isTrue(JsonNode cluster, String type) {
        return condition(cluster, type).path("status").asText().equals("True");
    }

    /** Returns the cluster's blockers with their remedies, or an empty string. */
    public static String blockers(JsonNode cluster) {
        return cluster.at("/status/blockedBy")
                .valueStream()
                .map(blocker -> blocker.path("message").asText() + ": "
                        + blocker.path("remedy").asText())
                .distinct()
                .collect(Collectors.joining("; "));
    }
}
