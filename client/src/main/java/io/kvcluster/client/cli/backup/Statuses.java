package io.kvcluster.client.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.client.cli.common.Output;
import java.util.stream.Collectors;

/** Reads the status of a KvCluster or a KvBackup. */
final class Statuses {
    private Statuses() {}

    /** Returns the condition, or a missing node. */
    static JsonNode condition(JsonNode cluster, String type) {
        return cluster.at("/status/conditions")
                .valueStream()
                .filter(condition -> condition.path("type").asText().equals(type))
                .findFirst()
                .orElse(MissingNode.getInstance());
    }

    static boolean isTrue(JsonNode cluster, String type) {
        return condition(cluster, type).path("status").asText().equals("True");
    }

    /** Returns the cluster's blockers with their remedies, or an empty string. */
    static String blockers(JsonNode cluster) {
        return cluster.at("/status/blockedBy")
                .valueStream()
                .map(blocker -> blocker.path("message").asText() + ": "
                        + blocker.path("remedy").asText())
                .distinct()
                .collect(Collectors.joining("; "));
    }

    static String backupState(JsonNode backup) {
        return backup.at("/status/state").asText("Pending");
    }

    /** Returns a KvBackup in the form of the commands' JSON output. */
    static ObjectNode backupSummary(JsonNode backup) {
        ObjectNode json = Output.object()
                .put("name", ObjectKind.nameOf(backup))
                .put("namespace", backup.at("/metadata/namespace").asText())
                .put("cluster", backup.at("/spec/cluster").asText())
                .put("state", backupState(backup));
        if (backup.path("status") instanceof ObjectNode status) {
            json.setAll(status);
        }
        return json;
    }
}
