package io.kvcluster.e2e.production;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.kvcluster.client.KvClient;
import io.kvcluster.e2e.backup.Backups;
import io.kvcluster.e2e.backup.Bucket;
import io.kvcluster.e2e.backup.Contents;
import io.kvcluster.e2e.backup.Restore;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.testbed.Target;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The production configuration: 512Mi pods, TLS and tokens, backups to S3, the Redis port, and members with different numbers of event loops. Closing it
 * deletes its clusters and stops the S3 server.
 */
public final class Production implements AutoCloseable {
    public static final String MEMORY = "512Mi";

    private static final Duration RESTORE = Duration.ofMinutes(10 * Settings.slowness());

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
     * @param memory the memory limit, or {@code default} for no limit and the operator's default memory request
     */
    public Spec spec(String memory) {
        return EventLoops.configurable(configure(Spec.of(target), memory))
                .with("backup", bucket.location())
                .with("resp", Map.of("scripts", true));
    }

    /** Returns the size of each object in the archives of all clusters. */
    public Map<String, Long> archivedObjects() {
        return bucket.objects();
    }

    /** Returns the spec of three members, whose archive keeps its recovery points for this time. */
    public Spec spec(String memory, String retention) {
        Map<String, Object> backup = new HashMap<>(bucket.location());
        backup.put("retention", retention);
        return spec(memory).with("backup", backup);
    }

    /** Returns the spec of one member without backups, for a restored or linked cluster. */
    public Spec oneMember() {
        return configure(Spec.single(target), MEMORY);
    }

    private Spec configure(Spec base, String memory) {
        JsonNode template = new ObjectMapper().valueToTree(target.podTemplate());
        template.withObject("/spec/containers/0").remove("resources");
        Map<String, String> storage =
                new HashMap<>(Map.of("size", Settings.text("storage.size").orElse("10Gi"), "reclaim", "Delete"));
        Settings.text("storage.class").ifPresent(name -> storage.put("storageClassName", name));
        Spec spec = base.with("podTemplate", template).with("storage", storage).requiringAuthentication(List.of());
        // The small CPU request lets all pods of a scenario fit on a machine with two cores.
        Map<String, Object> resources = new HashMap<>(Map.of("requests", Map.of("cpu", "100m")));
        if (!memory.equals("default")) {
            resources.put("limits", Map.of("memory", memory));
        }
        return spec.with("resources", resources);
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
                    assertThat(cluster.has("Recoverable", "True"))
                            .as("%s", cluster.condition("Recoverable"))
                            .isTrue();
                    for (NodeClient node : cluster.nodes()) {
                        assertThat(node.metrics()
                                        .named("kvstore_archive_lag_seconds")
                                        .getFirst())
                                .as("archive lag of %s in seconds", node.name())
                                .isLessThan(seconds);
                    }
                });
    }

    /** Restores everything that the source has acknowledged so far into an {@link #absent} cluster, and returns that cluster. */
    public Cluster restore(Cluster source, Cluster restored, Spec spec) {
        awaitArchived(source, target.patience());
        restored.apply(backups.restoring(spec, source, Map.of()));
        awaitEnd(restored);
        Restore.awaitCompleted(restored);
        return restored;
    }

    /** Restores a time into a temporary cluster, and returns its values. Empty if the archive has a gap at that time. */
    public Optional<Map<String, Contents.Value>> valuesAt(Cluster source, Instant time, Spec spec) {
        awaitArchived(source, target.patience());
        Cluster restored = absent(source.name() + "-earlier");
        try {
            restored.apply(backups.restoring(spec, source, Map.of("time", time.toString())));
            awaitEnd(restored);
            if (Restore.foundNoRecoveryPoint(restored)) {
                return Optional.empty();
            }
            Restore.awaitCompleted(restored);
            try (KvClient client = restored.connect()) {
                return Optional.of(Contents.read(client, Duration.ZERO).values());
            }
        } finally {
            backups.destroy(restored);
        }
    }

    private static void awaitEnd(Cluster restored) {
        await("the restore of " + restored.name() + " ends")
                .atMost(RESTORE)
                .pollInterval(Duration.ofMillis(500))
                .until(() -> Restore.phase(restored), Set.of("Completed", "Failed", "Skipped")::contains);
    }

    @Override
    public void close() throws IOException {
        try (bucket) {
            backups.close();
        }
    }
}
