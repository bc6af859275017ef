package io.kvcluster.client.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.client.cli.common.Table;
import io.kvcluster.client.cli.common.Units;
import io.kvcluster.client.cli.kubernetes.KubernetesApi;
import io.kvcluster.client.cli.kubernetes.ObjectKind;
import io.kvcluster.client.cli.kubernetes.Statuses;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The output of {@code kv backup --list}. */
record BackupList(List<JsonNode> clusters, List<JsonNode> backups) {
    /** @param cluster the name of a cluster, which may have been deleted; null for all clusters */
    static BackupList read(KubernetesApi api, @Nullable String cluster) throws IOException, InterruptedException {
        BackupList list = new BackupList(
                api.list(ObjectKind.CLUSTER).stream()
                        .filter(each ->
                                cluster == null || ObjectKind.nameOf(each).equals(cluster))
                        .toList(),
                api.list(ObjectKind.BACKUP).stream()
                        .filter(each -> cluster == null
                                || each.at("/spec/cluster").asText().equals(cluster))
                        .sorted(Comparator.comparing(
                                each -> each.at("/metadata/creationTimestamp").asText()))
                        .toList());
        if (cluster != null && list.clusters().isEmpty() && list.backups().isEmpty()) {
            throw new IOException("namespace " + api.namespace() + " has no KvCluster " + cluster
                    + " and no KvBackup of it; select another namespace with -n");
        }
        return list;
    }

    ObjectNode json() {
        ObjectNode json = Output.object();
        ArrayNode windows = json.putArray("clusters");
        for (JsonNode cluster : clusters) {
            ObjectNode window = windows.addObject()
                    .put("name", ObjectKind.nameOf(cluster))
                    .put("enabled", cluster.path("spec").has("backup"))
                    .put("recoverable", Statuses.isTrue(cluster, "Recoverable"))
                    .put(
                            "message",
                            Statuses.condition(cluster, "Recoverable")
                                    .path("message")
                                    .asText());
            if (cluster.at("/status/backup") instanceof ObjectNode status) {
                window.setAll(status);
            }
        }
        json.putArray("backups")
                .addAll(backups.stream().map(BackupStatus::summary).toList());
        return json;
    }

    void print(PrintWriter out) {
        for (JsonNode cluster : clusters) {
            out.println(ObjectKind.nameOf(cluster) + ": " + window(cluster));
            cluster.at("/status/backup/gaps")
                    .valueStream()
                    .filter(gap -> gap.has("from"))
                    .forEach(gap -> out.println("  " + gap(gap)));
            cluster.at("/status/backup/earlierData").forEach(note -> out.println("  " + note.asText()));
        }
        if (!clusters.isEmpty()) {
            out.println();
        }
        if (backups.isEmpty()) {
            out.println("no named backups");
            return;
        }
        Table table = new Table("NAME", "CLUSTER", "STATE", "TIME", "+SIZE", "EXPIRES");
        for (JsonNode backup : backups) {
            JsonNode status = backup.path("status");
            table.row(
                    ObjectKind.nameOf(backup),
                    backup.at("/spec/cluster").asText(),
                    BackupStatus.state(backup),
                    status.path("time").asText("-"),
                    status.has("bytes") ? Units.bytes(status.path("bytes").asDouble()) : "-",
                    status.path("expires").asText("-"));
        }
        table.print(out);
        for (JsonNode backup : backups) {
            if (!BackupStatus.state(backup).equals("Completed")
                    && backup.path("status").has("message")) {
                out.println(ObjectKind.nameOf(backup) + ": "
                        + backup.at("/status/message").asText());
            }
        }
    }

    private static String window(JsonNode cluster) {
        if (!cluster.path("spec").has("backup")) {
            return "backups are not enabled";
        }
        JsonNode earliest = cluster.at("/status/backup/earliestRecoveryTime");
        JsonNode latest = cluster.at("/status/backup/latestRecoveryTime");
        String known = "";
        if (earliest.isTextual()) {
            known = latest.isTextual()
                    ? "recovery window from " + earliest.asText() + " to " + latest.asText()
                    : "the recovery window starts at " + earliest.asText() + ", and its end is not confirmed yet";
        } else if (latest.isTextual()) {
            known = "the newest recovery point is " + latest.asText();
        }
        String prefix = known.isEmpty() ? "" : known + "; ";
        if (Statuses.isTrue(cluster, "Recoverable")) {
            return prefix
                    + (earliest.isTextual()
                            ? "archiving continues"
                            : "recent writes are recoverable; the start of the recovery window is not known yet (if this lasts ten minutes, see the events in kubectl describe kvc)");
        }
        return prefix + "recent writes may not be recoverable: "
                + Statuses.condition(cluster, "Recoverable")
                        .path("message")
                        .asText("the operator has not reported a status");
    }

    private static String gap(JsonNode gap) {
        return "gap from " + gap.path("from").asText() + " to " + gap.path("to").asText() + ": "
                + (gap.path("reason").asText().equals("Unobserved")
                        ? "not observed by the operator"
                        : "archiving was interrupted")
                + ", so a restore or an undo may refuse these times";
    }
}
