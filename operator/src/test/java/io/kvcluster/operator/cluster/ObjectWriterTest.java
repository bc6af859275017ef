package io.kvcluster.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.KubernetesListBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.StatusBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.server.mock.EnableKubernetesMockClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.fabric8.mockwebserver.http.RecordedRequest;
import io.kvcluster.crd.KvCluster;
import io.kvcluster.operator.observation.FakeKubernetes;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.ClientService;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.operator.resources.NodeStatefulSet;
import io.kvcluster.operator.resources.ObjectDiff;
import io.kvcluster.operator.resources.PodSettings;
import io.kvcluster.operator.resources.RingConfigMap;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@EnableKubernetesMockClient(https = false)
class ObjectWriterTest {
    private static final String SERVICE =
            "/api/v1/namespaces/ns/services/demo?fieldManager=kvcluster-operator&force=true";
    private static final String SERVICES = "/api/v1/namespaces/ns/services?fieldSelector=metadata.name%3Ddemo";

    private final KvCluster cluster =
            FakeKubernetes.justApplied("{replicas: 3}").cluster();
    private final Service wanted = ObjectDiff.withHash(ClientService.desired(cluster, false));
    private KubernetesClient client;
    private KubernetesMockServer server;
    private ObjectWriter writer;

    @BeforeEach
    void start() {
        server.expect()
                .post()
                .withPath("/api/v1/namespaces/ns/events")
                .andReturn(201, Map.of())
                .always();
        writer = new ObjectWriter(
                client,
                new DecisionRecorder(client, () -> FakeKubernetes.NOW, new OperatorMetrics(new PrometheusRegistry())));
    }

    @Test
    void createCannotOverwriteAnExistingObject() throws InterruptedException {
        server.expect().patch().withPath(SERVICE).andReturn(201, wanted).once();
        assertThat(writer.create(cluster, wanted, 0)).isEmpty();
        Service sent = Serialization.unmarshal(bodies("PATCH").getFirst(), Service.class);
        assertThat(sent.getMetadata().getResourceVersion())
                .as("no object has this version, so the write conflicts with any existing object")
                .isEqualTo("1");
    }

    @Test
    void reportsForeignObjectAsNameTaken() throws InterruptedException {
        Service shop = new ServiceBuilder()
                .withNewMetadata()
                .withName("demo")
                .withNamespace("ns")
                .endMetadata()
                .build();
        conflict(shop);
        assertThat(writer.create(cluster, wanted, 0)).singleElement().satisfies(wait -> {
            assertThat(wait.name()).isEqualTo("NameTaken");
            assertThat(wait.object()).isEqualTo("Service/demo");
        });
        assertThat(bodies("PATCH")).hasSize(1);
    }

    @Test
    void ownObjectMissingFromCacheIsAPlainConflict() {
        conflict(wanted);
        assertThatThrownBy(() -> writer.create(cluster, wanted, 0))
                .isInstanceOfSatisfying(
                        KubernetesClientException.class,
                        e -> assertThat(e.getCode()).isEqualTo(409));
    }

    @Test
    void restoresOnlyTheLabelsOfAnOwnedObject() throws InterruptedException {
        conflict(new ServiceBuilder(wanted)
                .editMetadata()
                .withUid("its-uid")
                .withLabels(Map.of())
                .endMetadata()
                .build());
        server.expect()
                .patch()
                .withPath("/api/v1/namespaces/ns/services/demo?fieldManager=kvcluster-operator-labels&force=true")
                .andReturn(200, wanted)
                .once();
        assertThatThrownBy(() -> writer.create(cluster, wanted, 0)).isInstanceOf(KubernetesClientException.class);
        Service sent = Serialization.unmarshal(bodies("PATCH").getLast(), Service.class);
        assertThat(sent.getMetadata().getLabels()).containsEntry(Labels.CLUSTER, "demo");
        assertThat(sent.getMetadata().getUid()).isEqualTo("its-uid");
        assertThat(sent.getSpec()).isNull();
    }

    @Test
    void reportsUnlabelledRingConfigMap() {
        ConfigMap skeleton = RingConfigMap.skeleton(cluster);
        server.expect()
                .post()
                .withPath("/api/v1/namespaces/ns/configmaps")
                .andReturn(409, new StatusBuilder().withCode(409).build())
                .once();
        server.expect()
                .get()
                .withPath("/api/v1/namespaces/ns/configmaps?fieldSelector=metadata.name%3Ddemo-ring")
                .andReturn(
                        200,
                        list(new ConfigMapBuilder()
                                .withNewMetadata()
                                .withName("demo-ring")
                                .endMetadata()
                                .build()))
                .once();
        assertThat(writer.createConfigMap(cluster, skeleton))
                .extracting(Wait::object, Wait::remedy)
                .singleElement()
                .satisfies(wait -> assertThat(wait.toList().toString())
                        .contains(
                                "ConfigMap/demo-ring",
                                "kubectl label configmap demo-ring -n ns kvcluster.io/cluster=demo"));
    }

    @Test
    void doesNotStartPodOnForeignPvc() throws InterruptedException {
        StatefulSet set = ObjectDiff.withHash(
                NodeStatefulSet.desired(cluster, cluster.getSpec(), "", 3, PodSettings.of(FakeKubernetes.IMAGE)));
        server.expect()
                .get()
                .withPath("/api/v1/namespaces/ns/persistentvolumeclaims?labelSelector=%21kvcluster.io%2Fcluster")
                .andReturn(
                        200,
                        list(new PersistentVolumeClaimBuilder()
                                .withNewMetadata()
                                .withName("data-demo-1")
                                .endMetadata()
                                .build()))
                .times(2);
        assertThat(writer.create(cluster, set, 1))
                .extracting(Wait::object)
                .containsExactly("PersistentVolumeClaim/data-demo-1");
        assertThat(bodies("PATCH")).isEmpty();
        server.expect()
                .patch()
                .withPath("/apis/apps/v1/namespaces/ns/statefulsets/demo?fieldManager=kvcluster-operator&force=true")
                .andReturn(201, set)
                .once();
        assertThat(writer.create(cluster, set, 2))
                .as("an existing pod already uses the PVC")
                .isEmpty();
    }

    @Test
    void admissionChangesAreRecordedAndNoLongerCountAsDrift() throws InterruptedException {
        Service changed = mutatedByAdmission(wanted);
        server.expect().patch().withPath(SERVICE).andReturn(200, changed).times(2);
        assertThat(ObjectDiff.of(wanted, changed)).isPresent();
        writer.apply(cluster, wanted);
        List<String> sent = bodies("PATCH");
        assertThat(sent).hasSize(2);
        Service found = mutatedByAdmission(Serialization.unmarshal(sent.getLast(), Service.class));
        assertThat(ObjectDiff.of(wanted, found)).isEmpty();
        found.getSpec().setType("LoadBalancer");
        assertThat(ObjectDiff.of(wanted, found))
                .as("later external changes are still detected")
                .isPresent();
    }

    /** The first write undoes the change, so no later reconciliation would report it after a conflict of the second. */
    @Test
    void onlyTheFirstWriteOfARevertRequiresTheObservedVersion() throws InterruptedException {
        Service observed = new ServiceBuilder(wanted)
                .editMetadata()
                .withUid("its-uid")
                .withResourceVersion("7")
                .endMetadata()
                .build();
        server.expect()
                .get()
                .withPath("/api/v1/namespaces/ns/services/demo")
                .andReturn(200, observed)
                .always();
        server.expect()
                .patch()
                .withPath("/api/v1/namespaces/ns/services/demo")
                .andReturn(200, observed)
                .once();
        server.expect().patch().withPath(SERVICE).andReturn(200, wanted).once();

        writer.revert(cluster, observed, List.of(".spec.type"));

        assertThat(bodies("PATCH"))
                .map(body -> Serialization.unmarshal(body, Service.class).getMetadata())
                .map(metadata -> metadata.getUid() + " " + metadata.getResourceVersion())
                .containsExactly("its-uid 7", "its-uid null");
    }

    /** Simulates an admission webhook that removes all ports but the first and adds a label. */
    private static Service mutatedByAdmission(Service sent) {
        return new ServiceBuilder(sent)
                .editMetadata()
                .addToLabels("cost-centre", "7")
                .withResourceVersion("12")
                .endMetadata()
                .editSpec()
                .withPorts(sent.getSpec().getPorts().getFirst())
                .endSpec()
                .build();
    }

    private void conflict(Service found) {
        server.expect()
                .patch()
                .withPath(SERVICE)
                .andReturn(409, new StatusBuilder().withCode(409).build())
                .once();
        server.expect().get().withPath(SERVICES).andReturn(200, list(found)).once();
    }

    private static Object list(HasMetadata object) {
        return new KubernetesListBuilder().withItems(object).build();
    }

    private List<String> bodies(String method) throws InterruptedException {
        List<String> bodies = new ArrayList<>();
        for (int left = server.getRequestCount(); left > 0; left--) {
            RecordedRequest request = server.takeRequest(0, TimeUnit.SECONDS);
            if (request != null && request.getMethod().equals(method)) {
                bodies.add(request.getUtf8Body());
            }
        }
        return bodies;
    }
}
