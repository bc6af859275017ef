package io.kvcluster.client.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.client.cli.kubernetes.KubernetesApi;
import io.kvcluster.client.cli.kubernetes.Names;
import io.kvcluster.client.cli.kubernetes.ObjectKind;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options that select the source cluster and its recovery point. */
final class RestoreSource {
    /** Starts the entries of {@code status.backup.earlierData} that describe other clusters. */
    private static final String NAMESAKE = "the archive also has cluster ";

    @Parameters(
            arity = "0..1",
            paramLabel = "CLUSTER",
            description =
                    "Name of the source cluster. Optional if the namespace has exactly one, or if --file or --backup identifies it.")
    private @Nullable String cluster;

    @Option(
            names = "--cluster-id",
            paramLabel = "ID",
            description = "ID of the source. Required if the archive has several clusters of that name.")
    private @Nullable String clusterId;

    @Option(
            names = "--time",
            paramLabel = "TIMESTAMP",
            description = "Restore to " + PastTime.FORMS + ". Default: the latest recovery point.")
    private @Nullable String time;

    @Option(
            names = "--backup",
            paramLabel = "NAME",
            description = "Restore this named backup. Its KvBackup need not exist.")
    private @Nullable String backup;

    @Option(
            names = "--allow-partial-transactions",
            description =
                    "Restore each partition to its own recovery point, even if the result has only a part of a transaction.")
    private boolean allowPartial;

    void validate() {
        Names.checkCluster("CLUSTER", cluster);
        Names.checkBackup("--backup", backup);
        if (time != null && backup != null) {
            throw new IllegalArgumentException("only one of --time and --backup may be set");
        }
        if (time != null) {
            time = PastTime.parse(time, Instant.now()).toString();
        }
    }

    @Nullable String givenName() {
        return cluster;
    }

    /** Returns the name of the source cluster. */
    String name(KubernetesApi api, @Nullable Manifest manifest) throws IOException, InterruptedException {
        if (cluster != null) {
            return cluster;
        }
        if (manifest != null) {
            return manifest.cluster()
                    .at("/spec/bootstrap/restore/cluster")
                    .asText(ObjectKind.nameOf(manifest.cluster()));
        }
        Optional<JsonNode> named = backup == null ? Optional.empty() : api.get(ObjectKind.BACKUP, backup);
        return named.isPresent() ? named.get().at("/spec/cluster").asText() : api.onlyCluster();
    }

    /**
     * Selects the existing cluster if its archive is known to have no other of its name. Otherwise the restore looks the
     * name up, and fails if it is ambiguous.
     *
     * @throws IOException if the name is known to be ambiguous
     */
    static void selectId(ObjectNode restore, JsonNode live) throws IOException {
        JsonNode id = live.at("/status/ring/clusterId");
        JsonNode earlierData = live.at("/status/backup/earlierData");
        List<String> namesakes = earlierData
                .valueStream()
                .map(JsonNode::asText)
                .filter(note -> note.startsWith(NAMESAKE))
                .toList();
        if (namesakes.isEmpty() && earlierData.isArray() && id.isTextual()) {
            restore.set("clusterId", id);
        } else if (!namesakes.isEmpty() && !restore.has("backup")) {
            throw new IOException("--cluster-id is required, because several clusters have had the name "
                    + restore.path("cluster").asText() + ". The existing one is " + id.asText() + "; "
                    + String.join("; ", namesakes));
        }
    }

    /** Writes the options to {@code spec.bootstrap.restore}. They take precedence over the fields that it has. */
    void applyTo(ObjectNode restore, String source, KubernetesApi api) throws IOException, InterruptedException {
        if (restore.has("cluster") && !restore.path("cluster").asText().equals(source)) {
            restore.remove("clusterId");
        }
        restore.put("cluster", source);
        if (time != null) {
            restore.put("time", time).remove("backup");
        }
        if (backup != null) {
            restore.put("backup", backup).remove("time");
            // The backup may belong to an earlier cluster of the same name.
            api.get(ObjectKind.BACKUP, backup)
                    .filter(found -> found.at("/spec/cluster").asText().equals(source))
                    .map(found -> found.at("/status/clusterId"))
                    .filter(JsonNode::isTextual)
                    .ifPresent(id -> restore.set("clusterId", id));
        }
        if (allowPartial) {
            restore.put("allowPartialTransactions", true);
        }
        if (clusterId != null) {
            restore.put("clusterId", clusterId);
        }
    }
}
