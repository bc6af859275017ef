package io.kvcluster.e2e.production;

import io.kvcluster.e2e.backup.Backups;
import io.kvcluster.e2e.backup.Bucket;
import io.kvcluster.e2e.cluster.Cluster;
import java.time.Duration;
import java.util.HashMap;
import java.io.IOException;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import io.kvcluster.e2e.cluster.NodeClient;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Path;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.testbed.Target;
import java.io.UncheckedIOException;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
/**
 * The production configuration: 512Mi pods, TLS and tokens, backups to S3, and members with different numbers of event loops. Closing it
 * deletes its clusters and stops the S3 server.
 */
public final class Production implements AutoCloseable {
    public static final String MEMORY = "512Mi";

    private final Target target;
    private final Bucket bucket;
    private final Backups backups;

    /** @param directory receives the objects of the S3 server */
    public Production(Target target, Path directory) throws IOException {
        this.target = target;
        this.bucket = new Bucket(target, directory);
        this.backups = new Backups(target, bucket.location());
    }

    /**
     * Returns the spec of three members.
     *
     * @param memory the memory limit, or {@code default} for the operator's default resources
     */
    public Spec spec(String memory) {
        return EventLoops.configurable(configure(Spec.of(target), memory)).with("backup", bucket.location());
    }

    private Spec configure(Spec base, String memory) {
        JsonNode template = new ObjectMapper().valueToTree(target.podTemplate());
        template.withObject("/spec/containers/0").remove("resources");
        Map<String, String> storage = new HashMap<>(Map.of("size", Settings.text("storage.size").orElse("10Gi"), "reclaim", "Delete"));
        Settings.text("storage.class").ifPresent(name -> storage.put("storageClassName", name));
        Spec spec = base.with("podTemplate", template).with("storage", storage).requiringAuthentication(List.of());
        return memory.equals("default")
                ? spec
                : spec.with("resources", Map.of("requests", Map.of("cpu", "100m"), "limits", Map.of("memory", memory)));
    }

    /** Creates a cluster from a {@link #spec}, and waits until it serves and archives. */
    public Cluster create(String name, Spec spec) {
        Cluster cluster = absent(name);
        cluster.apply(spec);
        EventLoops.assign(cluster);
        Backups.awaitRecoverable(cluster);
        EventLoops.assertDifferent(cluster);
        return cluster;
    }

    /** Returns a cluster that does not exist yet. One left by an aborted run is deleted. */
    public Cluster absent(String name) {
        backups.destroy(backups.cluster(name));
        return backups.cluster(name);
    }

    /** Waits until every partition has a recovery point that is later than this call. */
    public static void awaitArchived(Cluster cluster, Duration limit) {
        long start = System.nanoTime();
        await("the archive of " + cluster.name() + " catches up")
                .atMost(limit)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                .untilAsserted(() -> {
                    double seconds = (System.nanoTime() - start) / 1e9;
                    assertThat(cluster.has("Recoverable", "True")).as("%s", cluster.condition("Recoverable")).isTrue();
                    for (NodeClient node : cluster.nodes()) {
                        assertThat(node.metric("kvstore_archive_lag_seconds").getFirst())
                                .as("archive lag of %s in seconds", node.name())
                                .isLessThan(seconds);
                    }
                });
    }

    @Override
    public void close() throws IOException {
        try (bucket) {
            backups.close();
        }
    }
}
