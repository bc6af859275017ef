package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Installation;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The client Service, common labels and manual changes, with the API server's own allocation, validation and field ownership. */
@Scenario
@Tag(Scenario.LENGTHY)
@Tag(Ability.NEEDS_HELM)
final class PlatformSettingsE2E {
    private static final String REVERTED = "ManualChangeReverted";
    private static final List<Class<? extends HasMetadata>> KINDS = List.of(
            StatefulSet.class,
            Pod.class,
            PersistentVolumeClaim.class,
            Service.class,
            ConfigMap.class,
            Secret.class,
            ServiceAccount.class,
            PodDisruptionBudget.class,
            NetworkPolicy.class);

    private final Target target;

    PlatformSettingsE2E(Target target) {
        this.target = target;
    }

    @Test
    @Tag(Scenario.UPGRADE)
    @Tag(Ability.NEEDS_EARLIER_IMAGES)
    void anUpgradeOfTheOperatorChangesNoServiceAndNoLabel(@TempDir Path directory) {
        Installation earlier = Installation.earlier(directory);
        try (Target upgraded = target.openNamespace("-platform", earlier)) {
            Cluster cluster = new Cluster(upgraded, "platform");
            cluster.apply(Spec.single(upgraded)
                    .with("partitions", 8)
                    .with("resources", Map.of("requests", Map.of("cpu", "100m", "memory", "256Mi"))));
            cluster.awaitSettled();
            Map<String, String> pods = cluster.incarnations();
            Map<String, Map<String, String>> labels = labels(cluster);
            List<Service> services = list(cluster, Service.class);

            upgraded.upgradeOperator(Installation.current());
            cluster.awaitStatus(
                    "reported by the new operator",
                    status -> status.unsafeSettings() != null
                            && !status.unsafeSettings().isEmpty());
            change(cluster, "{healing: {replaceAfter: 6m}}");

            assertThat(list(cluster, Service.class))
                    .as("including their resource versions")
                    .isEqualTo(services);
            assertThat(labels(cluster)).isEqualTo(labels);
            assertThat(cluster.events(REVERTED)).isEmpty();
            assertThat(cluster.incarnations()).isEqualTo(pods);
            cluster.delete();
        }
    }

    @Test
    void theSettingsApplyAndManualChangesAreReportedWithoutARestart() {
        Cluster cluster = new Cluster(target, "settings");
        cluster.apply(Spec.single(target).with("partitions", 8));
        cluster.awaitSettled();
        Map<String, String> pods = cluster.incarnations();

        exposes(cluster);
        labelsEveryObject(cluster);
        assertThat(cluster.events(REVERTED))
                .as("after changes of the spec only")
                .isEmpty();
        revertsManualChanges(cluster);
        refusesMistakes(cluster);

        assertThat(cluster.incarnations()).containsAllEntriesOf(pods);
        cluster.delete();
    }

    private void exposes(Cluster cluster) {
        change(
                cluster,
                "{security: {clientAuth: Disabled}, service: {type: NodePort, annotations: {example.com/a: b}}}");
        List<ServicePort> allocated = service(cluster).require().getSpec().getPorts();
        assertThat(allocated).hasSize(2).allMatch(port -> port.getNodePort() != null);
        assertThat(cluster.events("ExposedWithoutAuth")).hasSize(1);
        assertThat(cluster.condition("Warning").orElseThrow().getReason()).isEqualTo("ExposedWithoutAuth");

        change(
                cluster,
                "{service: {type: LoadBalancer, annotations: null, loadBalancerSourceRanges: [10.0.0.0/8], externalTrafficPolicy: Local}}");
        Service balanced = service(cluster).require();
        assertThat(balanced.getSpec().getPorts()).isEqualTo(allocated);
        assertThat(balanced.getSpec().getLoadBalancerSourceRanges()).containsExactly("10.0.0.0/8");
        assertThat(balanced.getMetadata().getAnnotations()).doesNotContainKey("example.com/a");

        // Kubernetes allocates from the start of the range last.
        change(cluster, "{service: {type: NodePort, loadBalancerSourceRanges: null, nodePorts: {grpc: 30007}}}");
        assertThat(service(cluster).require().getSpec().getPorts())
                .extracting(ServicePort::getNodePort)
                .containsExactly(30007, allocated.getLast().getNodePort());

        change(cluster, "{service: null}");
        assertThat(service(cluster).require().getSpec().getType()).isEqualTo("ClusterIP");
        assertThat(cluster.blockers()).isEmpty();
    }

    private void labelsEveryObject(Cluster cluster) {
        Map<String, Map<String, String>> before = labels(cluster);
        change(cluster, "{commonMetadata: {labels: {team: pay}, annotations: {example.com/owner: ada}}}");
        assertThat(objects(cluster).stream().map(Object::getClass).distinct()).hasSameSizeAs(KINDS);
        assertThat(objects(cluster)).allSatisfy(object -> {
            assertThat(object.getMetadata().getLabels()).containsEntry("team", "pay");
            assertThat(object.getMetadata().getAnnotations()).containsEntry("example.com/owner", "ada");
        });

        change(cluster, "{commonMetadata: null}");
        assertThat(labels(cluster)).isEqualTo(before);
        assertThat(objects(cluster))
                .noneMatch(object -> object.getMetadata().getAnnotations().containsKey("example.com/owner"));
    }

    private void revertsManualChanges(Cluster cluster) {
        change(cluster, "{commonMetadata: {labels: {team: pay}}}");
        StatefulSet set = cluster.statefulSets().getFirst();
        expectEvent(
                cluster,
                "spec.service.type",
                () -> patch(
                        service(cluster).require(),
                        "{spec: {type: LoadBalancer, loadBalancerSourceRanges: [10.0.0.0/8]}}"));
        assertThat(service(cluster).require().getSpec().getType()).isEqualTo("ClusterIP");
        expectEvent(
                cluster,
                "spec.podTemplate",
                () -> patch(set, "{spec: {template: {spec: {terminationGracePeriodSeconds: 5}}}}"));
        expectEvent(
                cluster,
                "spec.commonMetadata.labels",
                () -> patch(cluster.claims().getFirst(), "{metadata: {labels: {team: other}}}"));
        expectEvent(
                cluster,
                "spec.quorums",
                () -> patch(list(cluster, PodDisruptionBudget.class).getFirst(), "{spec: {minAvailable: 7}}"));
        expectEvent(
                cluster,
                "recreated the missing Service/settings",
                () -> service(cluster).delete());
        expectEvent(cluster, "spec.replicas or spec.stopped", () -> patch(set, "{spec: {replicas: 2}}"));
        await("the added pod is removed")
                .atMost(target.patience())
                .until(() -> cluster.statefulSets().getFirst().getSpec().getReplicas() == 1
                        && cluster.pods().size() == 1);
        assertThat(cluster.events(REVERTED)).hasSize(6);
    }

    private void refusesMistakes(Cluster cluster) {
        String scale = "/apis/kvcluster.io/v1beta1/namespaces/" + target.namespace() + "/kvclusters/settings/scale";
        String zero =
                "{\"apiVersion\": \"autoscaling/v1\", \"kind\": \"Scale\", \"metadata\": {\"name\": \"settings\", \"namespace\": \"%s\"}, \"spec\": {\"replicas\": 0}}";
        assertThatThrownBy(() -> target.client().raw(scale, "PUT", zero.formatted(target.namespace())))
                .hasMessageContaining("spec.stopped")
                .hasMessageNotContaining("replicationFactor");

        change(cluster, "{resources: {limits: {memory: 512m}}}");
        assertThat(cluster.condition("Warning").orElseThrow().getMessage())
                .contains("invalid", "memory is 512m", "512Mi");
        cluster.awaitStatus("in the phase InvalidSpec", status -> "InvalidSpec".equals(status.phase()));
        await("the event")
                .atMost(target.patience())
                .untilAsserted(
                        () -> assertThat(cluster.events("InvalidSpec")).anyMatch(event -> event.contains("512m")));
    }

    private void expectEvent(Cluster cluster, String text, Runnable change) {
        change.run();
        await(text)
                .atMost(target.patience())
                .untilAsserted(() -> assertThat(cluster.events(REVERTED)).anyMatch(event -> event.contains(text)));
    }

    /** Patches the spec, and waits until the operator has nothing left to do. */
    private static void change(Cluster cluster, String yaml) {
        cluster.patchSpec(json(yaml));
        cluster.awaitStatus(
                "applied " + yaml,
                status -> status.conditions().stream()
                        .anyMatch(condition -> condition.getReason().equals("Settled")));
    }

    private void patch(HasMetadata object, String yaml) {
        target.client().resource(object).patch(PatchContext.of(PatchType.JSON_MERGE), json(yaml));
    }

    private static String json(String yaml) {
        return Serialization.asJson(Serialization.unmarshal("---\n" + yaml, Map.class));
    }

    private Resource<Service> service(Cluster cluster) {
        return target.client().services().inNamespace(target.namespace()).withName(cluster.name());
    }

    private static Map<String, Map<String, String>> labels(Cluster cluster) {
        return objects(cluster).stream()
                .collect(Collectors.toMap(
                        object -> object.getKind() + "/" + object.getMetadata().getName(),
                        object -> object.getMetadata().getLabels()));
    }

    private static List<HasMetadata> objects(Cluster cluster) {
        return KINDS.stream()
                .<HasMetadata>flatMap(kind -> list(cluster, kind).stream())
                .toList();
    }

    private static <T extends HasMetadata> List<T> list(Cluster cluster, Class<T> kind) {
        return cluster.target()
                .client()
                .resources(kind)
                .inNamespace(cluster.target().namespace())
                .withLabel("kvcluster.io/cluster", cluster.name())
                .list()
                .getItems();
    }
}
