package io.kvcluster.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.StatusBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.server.mock.EnableKubernetesMockClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import io.kvcluster.operator.moves.MoveProgress;
import io.kvcluster.operator.nodeadmin.FakeNodeAdmin;
import io.kvcluster.operator.observation.FakeKubernetes;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.operator.status.Statuses;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

@EnableKubernetesMockClient(crud = true, https = false)
class DeletionTest {
    private KubernetesMockServer server;
    private KubernetesClient client;
    private Instant now = FakeKubernetes.NOW;

    private Deletion deletion() {
        DecisionRecorder decisions =
                new DecisionRecorder(client, () -> now, new OperatorMetrics(new PrometheusRegistry()));
        return new Deletion(
                client,
                new StepRunner(client, new FakeNodeAdmin(), decisions, () -> FakeKubernetes.CLUSTER_ID),
                () -> now);
    }

    /** A settled cluster on the API server; the mock has no garbage collector, so pods stay until the test removes them. */
    private FakeKubernetes cluster(String spec) {
        FakeKubernetes world = FakeKubernetes.settled(spec);
        world.withStatus(Statuses.of(world.observe(), List.of(), false, new MoveProgress.Complete()));
        world.all(StatefulSet.class).forEach(set -> client.resource(set).create());
        world.all(PersistentVolumeClaim.class).forEach(claim -> {
            claim.getMetadata().getLabels().remove(Labels.CLUSTER_ID);
            client.resource(claim).create();
        });
        world.all(Pod.class)
                .forEach(pod -> client.resource(new PodBuilder(pod)
                                .editMetadata()
                                .withResourceVersion(null)
                                .addNewOwnerReference()
                                .withKind("StatefulSet")
                                .withName("demo")
                                .withUid("uid-demo")
                                .withController(true)
                                .endOwnerReference()
                                .endMetadata()
                                .build())
                        .create());
        return world;
    }

    @Test
    void deletesStatefulSetsFirstAndLabelsRetainedPvcs() {
        FakeKubernetes world = cluster("{replicas: 3}");
        assertThat(deletion().proceed(world.cluster())).isFalse();
        assertThat(client.apps().statefulSets().inNamespace("ns").list().getItems())
                .isEmpty();
        assertThat(deletion().proceed(world.cluster()))
                .as("pods are still there")
                .isFalse();
        client.pods().inNamespace("ns").delete();
        assertThat(deletion().proceed(world.cluster())).isTrue();
        assertThat(client.persistentVolumeClaims().inNamespace("ns").list().getItems())
                .hasSize(3)
                .allSatisfy(claim -> assertThat(claim.getMetadata().getLabels())
                        .containsEntry(Labels.CLUSTER_ID, FakeKubernetes.CLUSTER_ID));
    }

    @Test
    void deletesPvcsAfterStatefulSetsWithReclaimDelete() {
        FakeKubernetes world = cluster("{replicas: 3, storage: {reclaim: Delete}}");
        deletion().proceed(world.cluster());
        assertThat(client.persistentVolumeClaims().inNamespace("ns").list().getItems())
                .as("PVCs are kept until the StatefulSets are gone, which would otherwise recreate them")
                .hasSize(3);
        deletion().proceed(world.cluster());
        assertThat(client.persistentVolumeClaims().inNamespace("ns").list().getItems())
                .isEmpty();
    }

    @Test
    void labelsPvcsWithReclaimQuarantine() {
        FakeKubernetes world = cluster("{replicas: 3, storage: {reclaim: Quarantine}}");
        deletion().proceed(world.cluster());
        deletion().proceed(world.cluster());
        assertThat(client.persistentVolumeClaims().inNamespace("ns").list().getItems())
                .hasSize(3)
                .allSatisfy(claim -> assertThat(claim.getMetadata().getLabels())
                        .containsEntry(Labels.QUARANTINED, "2026-03-01T120000Z"));
    }

    @Test
    void stuckTerminatingPodDoesNotBlockDeletionForever() {
        FakeKubernetes world = cluster("{replicas: 1, replicationFactor: 1}");
        client.pods()
                .inNamespace("ns")
                .withName("demo-0")
                .edit(pod -> new PodBuilder(pod)
                        .editMetadata()
                        .addToFinalizers("test/machine-is-dead")
                        .endMetadata()
                        .build());
        client.pods().inNamespace("ns").withName("demo-0").delete();
        assertThat(deletion().proceed(world.cluster())).isFalse();
        assertThat(deletion().proceed(world.cluster())).isFalse();
        now = Instant.parse(client.pods()
                        .inNamespace("ns")
                        .withName("demo-0")
                        .get()
                        .getMetadata()
                        .getDeletionTimestamp())
                .plus(Duration.ofSeconds(61));
        assertThat(deletion().proceed(world.cluster())).isTrue();
    }

    /** The operator crashed, or the cluster was deleted, while the StatefulSet was being recreated. */
    @Test
    void podsThatNoStatefulSetOwnsAreDeletedToo() {
        FakeKubernetes world = cluster("{replicas: 2, replicationFactor: 2}");
        client.apps().statefulSets().inNamespace("ns").delete();
        client.pods()
                .inNamespace("ns")
                .list()
                .getItems()
                .forEach(pod -> client.resource(new PodBuilder(pod)
                                .editMetadata()
                                .withOwnerReferences()
                                .endMetadata()
                                .build())
                        .update());
        deletion().proceed(world.cluster());
        assertThat(client.pods().inNamespace("ns").list().getItems()).isEmpty();
        assertThat(deletion().proceed(world.cluster())).isTrue();
    }

    @Test
    void unownedStatefulSetKeepsItsPodsAndPvcs() {
        FakeKubernetes world = cluster("{replicas: 2, replicationFactor: 2, storage: {reclaim: Delete}}");
        client.apps()
                .statefulSets()
                .inNamespace("ns")
                .withName("demo")
                .edit(set -> new StatefulSetBuilder(set)
                        .editMetadata()
                        .withOwnerReferences()
                        .endMetadata()
                        .build());
        assertThat(deletion().proceed(world.cluster())).isTrue();
        assertThat(client.apps().statefulSets().inNamespace("ns").list().getItems())
                .hasSize(1);
        assertThat(client.pods().inNamespace("ns").list().getItems()).hasSize(2);
        assertThat(client.persistentVolumeClaims().inNamespace("ns").list().getItems())
                .hasSize(2);
    }

    @Test
    void orphaningDeletionKeepsAllObjects() {
        FakeKubernetes world = cluster("{replicas: 2, replicationFactor: 2, storage: {reclaim: Delete}}");
        world.cluster().getMetadata().setFinalizers(List.of("orphan", "kvclusters.kvcluster.io/finalizer"));
        assertThat(deletion().proceed(world.cluster())).isTrue();
        assertThat(client.apps().statefulSets().inNamespace("ns").list().getItems())
                .hasSize(1);
        assertThat(client.pods().inNamespace("ns").list().getItems()).hasSize(2);
        assertThat(client.persistentVolumeClaims().inNamespace("ns").list().getItems())
                .hasSize(2);
    }

    /** When a namespace is deleted, the operator's Role can disappear before the clusters in the namespace do. */
    @Test
    void forbiddenErrorIsIgnoredOnlyInATerminatingNamespace() {
        FakeKubernetes world = FakeKubernetes.settled("{replicas: 1, replicationFactor: 1}");
        server.expect()
                .get()
                .withPath("/apis/apps/v1/namespaces/ns/statefulsets?labelSelector=kvcluster.io%2Fcluster%3Ddemo")
                .andReturn(403, new StatusBuilder().withCode(403).build())
                .always();
        client.resource(new NamespaceBuilder()
                        .withNewMetadata()
                        .withName("ns")
                        .addToFinalizers("test/holds")
                        .endMetadata()
                        .build())
                .create();
        assertThatThrownBy(() -> deletion().proceed(world.cluster())).isInstanceOf(KubernetesClientException.class);
        client.namespaces().withName("ns").delete();
        assertThat(deletion().proceed(world.cluster())).isTrue();
    }

    @Test
    void aClusterThatNeverHadAValidSpecIsDeletedToo() {
        FakeKubernetes world = FakeKubernetes.justApplied("{replicas: 1}");
        assertThat(deletion().proceed(world.cluster())).isTrue();
    }
}
