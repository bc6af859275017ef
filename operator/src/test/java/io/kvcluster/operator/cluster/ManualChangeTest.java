package io.kvcluster.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetSpec;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.server.mock.EnableKubernetesMockClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.operator.observation.FakeKubernetes;
import io.kvcluster.operator.resources.PodSettings;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The API server accepts every write unchanged, unless a test says otherwise. */
@EnableKubernetesMockClient(https = false)
class ManualChangeTest {
    private static final String APPLY = "?fieldManager=kvcluster-operator&force=true";
    private static final String SERVICE = "/api/v1/namespaces/ns/services/demo";

    private final FakeKubernetes world = FakeKubernetes.settled("{}");
    private final List<Event> events = new CopyOnWriteArrayList<>();
    private KubernetesClient client;
    private KubernetesMockServer server;

    @Test
    void namesTheFieldForTheTypeOfTheService() {
        service().getSpec().setType("LoadBalancer");

        assertThat(reverts())
                .containsExactly(
                        "reverted a manual change of Service/demo at spec.type: set spec.service.type of the KvCluster instead");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2, 5})
    void namesTheFieldForAScaledStatefulSet(int replicas) {
        statefulSet().setReplicas(replicas);

        assertThat(reverts())
                .singleElement()
                .asString()
                .contains("StatefulSet/demo at spec.replicas: set spec.replicas or spec.stopped");
    }

    @Test
    void namesEachFieldOfAnEditedPodTemplate() {
        PodSpec pod = statefulSet().getTemplate().getSpec();
        pod.getContainers().getFirst().setImage("other");
        pod.setTerminationGracePeriodSeconds(1L);

        assertThat(reverts()).singleElement().asString().contains("set spec.image ", "set spec.podTemplate ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{replicas: 5}", "{image: other}", "{stopped: true}", "{service: {type: NodePort}}"})
    void aChangeOfTheSpecIsNoManualChange(String spec) {
        world.withSpec(spec);

        assertThat(reverts()).isEmpty();
        assertThat(server.getRequestCount()).isPositive();
    }

    @Test
    void aChangeByAdmissionControlIsNoManualChange() {
        service().getSpec().getPorts().removeLast();
        server.expect()
                .patch()
                .withPath(SERVICE + APPLY)
                .andReturn(200, service())
                .always();

        assertThat(reverts()).isEmpty();
        assertThat(events).extracting(Event::getReason).contains("ChangedByAdmission");
    }

    @Test
    void aRevertIsReportedEvenIfTheWriteThatAcceptsAnAdditionConflicts() {
        Container container =
                statefulSet().getTemplate().getSpec().getContainers().getFirst();
        container.getEnv().add(new EnvVar("ADDED", "1", null));
        String path = "/apis/apps/v1/namespaces/ns/statefulsets/demo" + APPLY;
        server.expect()
                .patch()
                .withPath(path)
                .andReturn(
                        200, Serialization.asJson(world.all(StatefulSet.class).getFirst()))
                .once();
        server.expect().patch().withPath(path).andReturn(409, Map.of()).once();
        container.setImage("other");

        assertThat(reverts())
                .singleElement()
                .asString()
                .contains("set spec.image ")
                .doesNotContain("env");
    }

    private List<String> reverts() {
        for (String path : List.of(SERVICE, SERVICE + APPLY, "/apis/apps/v1/namespaces/ns/statefulsets/demo" + APPLY)) {
            server.expect()
                    .patch()
                    .withPath(path)
                    .andReply(200, request -> request.getUtf8Body())
                    .always();
        }
        server.expect()
                .post()
                .withPath("/api/v1/namespaces/ns/events")
                .andReply(201, request -> {
                    events.add(Serialization.unmarshal(request.getUtf8Body(), Event.class));
                    return Map.of();
                })
                .always();
        DecisionRecorder decisions =
                new DecisionRecorder(client, () -> FakeKubernetes.NOW, new OperatorMetrics(new PrometheusRegistry()));
        Plan plan = new Planner(PodSettings.of(FakeKubernetes.IMAGE)).plan(world.observe());
        new StepRunner(client, world.nodes(), decisions, () -> FakeKubernetes.CLUSTER_ID)
                .run(world.cluster(), plan.steps(), () -> new StepRunner.Recheck(world.observe(), plan));
        return events.stream()
                .filter(event -> event.getReason().equals("ManualChangeReverted"))
                .map(Event::getMessage)
                .toList();
    }

    private Service service() {
        return world.all(Service.class).stream()
                .filter(each -> each.getMetadata().getName().equals("demo"))
                .findFirst()
                .orElseThrow();
    }

    private StatefulSetSpec statefulSet() {
        return world.all(StatefulSet.class).getFirst().getSpec();
    }
}
