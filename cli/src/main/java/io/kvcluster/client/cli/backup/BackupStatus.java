package io.kvcluster.client.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.client.cli.kubernetes.ObjectKind;

/** Reads the status of a KvBackup. */
final class BackupStatus {
    private BackupStatus() {}

    static String state(JsonNode backup) {
        return backup.at("/status/state").asText("Pending");
    }

    /** Returns a KvBackup in the form of the commands' JSON output. */
    static ObjectNode summary(JsonNode backup) {
        ObjectNode json = Output.object()
                .put("name", ObjectKind.nameOf(backup))
                .put("namespace", backup.at("/metadata/namespace").asText())
                .put("cluster", backup.at("/spec/cluster").asText())
                .put("state", state(backup));
        if (backup.path("status") instanceof ObjectNode status) {
            json.setAll(status);
        }
        return json;
    }
}
