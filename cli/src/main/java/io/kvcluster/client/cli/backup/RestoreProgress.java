package io.kvcluster.client.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.client.cli.common.Units;
import io.kvcluster.client.cli.kubernetes.ObjectKind;
import io.kvcluster.client.cli.kubernetes.Statuses;

/** The state of a restore, as the status of the new KvCluster reports it. */
record RestoreProgress(JsonNode cluster) {
    String phase() {
        return cluster.at("/status/restore/phase").asText("Pending");
    }

    /** The cluster becomes ready after the data is loaded and any change to single-leader mode is done. */
    boolean isComplete() {
        return phase().equals("Completed") && Statuses.isTrue(cluster, "Ready");
    }

    boolean hasBegunImport() {
        return cluster.at("/status/restore").has("sourceClusterId");
    }

    boolean hasFailed() {
        return phase().equals("Failed") || phase().equals("Skipped") || isInvalid();
    }

    private boolean isInvalid() {
        return cluster.at("/status/phase").asText().equals("Invalid");
    }

    String message() {
        String blockers = Statuses.blockers(cluster);
        if (isInvalid()) {
            return blockers;
        }
        if (phase().equals("Completed") && !isComplete()) {
            return "the data is loaded, but the cluster is not ready yet" + (blockers.isEmpty() ? "" : ": " + blockers);
        }
        return cluster.at("/status/restore/message").asText(blockers.isEmpty() ? "waiting for the operator" : blockers);
    }

    String line() {
        return Units.progress(cluster.at("/status/restore/percent").asInt() / 100.0) + phase() + ": " + message();
    }

    ObjectNode json() {
        ObjectNode json = Output.object()
                .put("cluster", ObjectKind.nameOf(cluster))
                .put("namespace", cluster.at("/metadata/namespace").asText())
                .put("phase", phase());
        if (cluster.at("/status/restore") instanceof ObjectNode status) {
            json.setAll(status);
        }
        json.put("message", message()).put("ready", isComplete());
        ArrayNode addresses = json.putArray("addresses");
        cluster.at("/status/members")
                .valueStream()
                .filter(member -> member.has("address"))
                .forEach(member -> addresses.add(member.get("address")));
        return json;
    }
}
