package io.kvcluster.kubeapi.builtin;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.table.Age;
import io.kvcluster.kubeapi.table.Column;
import java.time.Instant;
import java.util.List;

/** The columns of {@code kubectl get pods}. */
final class PodColumns {
    private PodColumns() {}

    static List<Column> all() {
        return List.of(
                Column.NAME,
                Column.text("Ready", PodColumns::ready),
                Column.text("Status", PodColumns::status),
                Column.timed("Restarts", PodColumns::restarts),
                Column.AGE,
                Column.wideField("IP", "status", "podIP"),
                Column.wideField("Node", "spec", "nodeName"),
                Column.wideField("Nominated Node", "status", "nominatedNodeName"),
                Column.wide("Readiness Gates", pod -> "<none>"));
    }

    private static String ready(JsonNode pod) {
        int ready = 0;
        for (JsonNode container : Json.at(pod, "status", "containerStatuses")) {
            ready += container.path("ready").asBoolean(false) ? 1 : 0;
        }
        return ready + "/" + Json.at(pod, "spec", "containers").size();
    }

    private static String status(JsonNode pod) {
        if (pod.path("metadata").has("deletionTimestamp")) {
            return "Terminating";
        }
        String status = Json.text(pod, "status", "phase");
        String reason = Json.text(pod, "status", "reason");
        for (JsonNode container : Json.at(pod, "status", "containerStatuses")) {
            String waiting = Json.text(container, "state", "waiting", "reason");
            String terminated = Json.text(container, "state", "terminated", "reason");
            reason = !waiting.isEmpty() ? waiting : !terminated.isEmpty() ? terminated : reason;
        }
        return reason.isEmpty() ? status : reason;
    }

    private static String restarts(JsonNode pod, Instant now) {
        int restarts = 0;
        String last = "";
        for (JsonNode container : Json.at(pod, "status", "containerStatuses")) {
            restarts += container.path("restartCount").asInt(0);
            String finished = Json.text(container, "lastState", "terminated", "finishedAt");
            last = finished.compareTo(last) > 0 ? finished : last;
        }
        return restarts == 0 || last.isEmpty()
                ? String.valueOf(restarts)
                : restarts + " (" + Age.since(last, now) + " ago)";
    }
}
