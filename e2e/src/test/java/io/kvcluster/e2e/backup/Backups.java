package io.kvcluster.e2e.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.KubernetesResourceList;
import io.fabric8.kubernetes.client.dsl.NonNamespaceOperation;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.crd.KvBackup;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.testbed.Target;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Creates clusters and KvBackups that use one archive. Closing it deletes them. */
public final class Backups implements AutoCloseable {
    /** The shortest that the API allows. */
    static final Duration RPO = Duration.ofSeconds(10);

    private static final ObjectMapper JSON = new ObjectMapper();

    private final Target target;
    private final Map<String, Object> location;
    private final Map<String, Cluster> clusters = new LinkedHashMap<>();

    public Backups(Target target, Map<String, Object> location) {
        this.target = target;
        this.location = location;
    }

    /** Three members with 16 partitions. */
    static Spec threeMembers(Target target) {
        return Spec.of(target).with("partitions", 16);
    }

    /** The cheapest cluster, for scenarios that restore several times. */
    public static Spec oneMember(Target target) {
        return Spec.single(target).with("partitions", 8);
    }

    /** Differs from {@link #threeMembers} in member count, partition count and mode. */
    static Spec otherShape(Target target) {
        return Spec.of(target)
                .without("topology")
                .with("replicas", 2)
                .with("replicationFactor", 2)
                .with("partitions", 32)
                .with("mode", "SingleLeader");
    }

    public Spec archiving(Spec spec) {
        return spec.with("backup", with(location, Map.of("rpo", RPO.toSeconds() + "s", "retention", "1h")));
    }

    /** @param point {@code time} or {@code backup}; empty for the latest recovery point */
    public Spec restoring(Spec spec, Cluster source, Map<String, Object> point) {
        return spec.with("bootstrap", Map.of("restore", with(with(location, point), Map.of("cluster", source.name()))));
    }

    static Map<String, Object> with(Map<String, Object> fields, Map<String, Object> more) {
        Map<String, Object> all = new LinkedHashMap<>(fields);
        all.putAll(more);
        return all;
    }

    /** Returns the cluster with this name, which need not exist yet. */
    public Cluster cluster(String name) {
        return clusters.computeIfAbsent(name, _ -> new Cluster(target, name));
    }

    public Cluster create(String name, Spec spec) {
        Cluster cluster = cluster(name);
        cluster.apply(spec);
        return cluster;
    }

    /** Creates or changes a cluster, and waits until it archives all partitions. */
    Cluster source(String name, Spec spec) {
        Cluster cluster = create(name, archiving(spec));
        awaitRecoverable(cluster);
        return cluster;
    }

    public static void awaitRecoverable(Cluster cluster) {
        cluster.awaitStatus("recoverable", _ -> cluster.has("Recoverable", "True"));
        cluster.awaitSettled();
    }

    /** Waits until the condition is False for this reason, and returns its message. */
    static String awaitReason(Cluster cluster, String type, String reason) {
        cluster.awaitStatus(
                type + "=False with reason " + reason,
                _ -> cluster.condition(type)
                        .filter(condition -> condition.getStatus().equals("False")
                                && condition.getReason().equals(reason))
                        .isPresent());
        return cluster.condition(type).map(Condition::getMessage).orElseThrow();
    }

    /** Returns the cluster's status as a user's script reads it. */
    static JsonNode status(Cluster cluster) {
        return JSON.valueToTree(Cluster.generic(cluster.target())
                        .withName(cluster.name())
                        .require()
                        .getAdditionalProperties())
                .path("status");
    }

    void startBackup(Cluster cluster, String name) {
        backups()
                .resource(Serialization.unmarshal("""
                {"apiVersion": "kvcluster.io/v1beta1", "kind": "KvBackup", "metadata": {"name": "%s"}, "spec": {"cluster": "%s"}}""".formatted(name, cluster.name()), KvBackup.class))
                .create();
    }

    JsonNode backupStatus(String name) {
        return JSON.valueToTree(backups().withName(name).require()).path("status");
    }

    /** Waits for a final state, asserts that it is this one, and returns the status. */
    JsonNode awaitBackup(String name, String state) {
        JsonNode status = await("KvBackup " + name + " ends")
                .atMost(target.patience())
                .pollInterval(Cluster.POLL)
                .until(
                        () -> backupStatus(name),
                        found -> Set.of("Completed", "Failed", "Damaged")
                                .contains(found.path("state").asText()));
        assertThat(status.path("state").asText())
                .as("KvBackup %s: %s", name, status)
                .isEqualTo(state);
        return status;
    }

    /** Completes a backup, and returns the time up to which it contains all writes. */
    public Instant backUp(Cluster cluster, String name) {
        Instant requested = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        startBackup(cluster, name);
        Instant time = Instant.parse(awaitBackup(name, "Completed").path("time").asText());
        assertThat(time).as("status.time of KvBackup %s", name).isAfterOrEqualTo(requested);
        return time;
    }

    /** Deletes the cluster with its pods, volumes, ring and KvBackups. Only the archive remains. */
    public void destroy(Cluster cluster) {
        backups().list().getItems().stream()
                .filter(backup -> backup.getSpec().cluster().equals(cluster.name()))
                .forEach(backup -> backups().resource(backup).delete());
        cluster.delete();
        await("the PVCs and the ring of " + cluster.name() + " are gone")
                .atMost(target.patience())
                .pollInterval(Cluster.POLL)
                .until(() -> cluster.claims().isEmpty() && cluster.ringMap().isEmpty());
        clusters.remove(cluster.name());
    }

    private NonNamespaceOperation<KvBackup, KubernetesResourceList<KvBackup>, Resource<KvBackup>> backups() {
        return target.client().resources(KvBackup.class).inNamespace(target.namespace());
    }

    public static void applyRetention(Cluster cluster, String request) {
        cluster.annotate("kvcluster.io/apply-retention", request);
        cluster.awaitStatus(
                "done with retention",
                _ -> status(cluster).at("/backup/retentionRequest").asText().equals(request));
    }

    @Override
    public void close() {
        List.copyOf(clusters.values()).forEach(this::destroy);
    }
}
