package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.ResourceQuotaBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.Eviction;
import io.fabric8.kubernetes.api.model.policy.v1.EvictionBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.NamespacedKubernetesClient;
import io.fabric8.kubernetes.client.RequestConfig;
import io.fabric8.kubernetes.client.RequestConfigBuilder;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Kubectl;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.e2e.traffic.Traffic;
import io.kvcluster.e2e.traffic.TrafficPlan;
import io.kvcluster.e2e.traffic.TrafficReport;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Evictions and requested restarts never cause a loss of quorum. */
@Scenario
@Tag(Scenario.LENGTHY)
final class DisruptionsE2E {
    private static final int TOO_MANY_REQUESTS = 429;

    private final Target target;

    DisruptionsE2E(Target target) {
        this.target = target;
    }

    @Test
    void onlyOnePodIsEvictedWhilePodsCannotBeCreated() {
        Cluster cluster = new Cluster(target, "evicted");
        cluster.apply(Spec.of(target).with("partitions", 8));
        cluster.awaitSettled();
        Resource<PodDisruptionBudget> budget = target.client()
                .resources(PodDisruptionBudget.class)
                .inNamespace(target.namespace())
                .withName("evicted");
        // The form of earlier releases, owned by another field manager.
        budget.patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\":{\"minAvailable\":null,\"maxUnavailable\":1}}");
        await("the budget is migrated and allows one eviction")
                .atMost(target.patience())
                .until(
                        budget::get,
                        now -> now.getSpec().getMaxUnavailable() == null
                                && now.getMetadata()
                                        .getGeneration()
                                        .equals(now.getStatus().getObservedGeneration())
                                && now.getStatus().getDisruptionsAllowed() == 1);
        List<String> pods = cluster.podNames();
        Resource<ResourceQuota> quota = target.client()
                .resource(new ResourceQuotaBuilder()
                        .withNewMetadata()
                        .withName("no-pods")
                        .withNamespace(target.namespace())
                        .endMetadata()
                        .withNewSpec()
                        .addToHard("pods", new Quantity("0"))
                        .endSpec()
                        .build());
        quota.create();
        try {
            await("the quota is in force")
                    .atMost(target.patience())
                    .until(
                            quota::get,
                            now -> now.getStatus() != null
                                    && !now.getStatus().getUsed().isEmpty());
            assertThat(pods.parallelStream().filter(this::evict).count()).isEqualTo(1);
            await("the evicted pod is gone")
                    .atMost(target.patience())
                    .until(() -> cluster.podNames().size() == 2
                            && budget.get().getStatus().getExpectedPods() == 2);

            assertThat(cluster.podNames()).noneMatch(this::evict);
            assertThat(cluster.nodes()
                            .getFirst()
                            .put("key", "value", "consistency=quorum")
                            .status())
                    .isEqualTo(200);
        } finally {
            quota.delete();
        }
        cluster.delete();
    }

    /** Sends one request: the client would retry a refusal. */
    private boolean evict(String pod) {
        Eviction eviction = new EvictionBuilder()
                .withNewMetadata()
                .withName(pod)
                .withNamespace(target.namespace())
                .endMetadata()
                .build();
        RequestConfig once = new RequestConfigBuilder(
                        target.client().getConfiguration().getRequestConfig())
                .withRequestRetryBackoffLimit(0)
                .build();
        try {
            target.client()
                    .adapt(NamespacedKubernetesClient.class)
                    .withRequestConfig(once)
                    .call(client -> client.raw(
                            "/api/v1/namespaces/" + target.namespace() + "/pods/" + pod + "/eviction",
                            "POST",
                            eviction));
            return true;
        } catch (KubernetesClientException refused) {
            assertThat(refused.getCode()).as("%s", refused).isEqualTo(TOO_MANY_REQUESTS);
            return false;
        }
    }

    @Test
    @Tag(Ability.NEEDS_KUBECTL)
    void kubectlKvRestartReplacesEveryPodWithoutAFailedOperation() {
        Cluster cluster = new Cluster(target, "restarted");
        cluster.apply(Spec.of(target).with("partitions", 8));
        cluster.awaitSettled();
        List<String> before = uids(cluster);
        TrafficReport report;
        try (Traffic traffic = Traffic.start(cluster, TrafficPlan.steady("restarted"))) {
            traffic.awaitAcknowledged(200, target.patience());

            assertThat(Kubectl.of(target).kv("restart", "restarted").exitCode()).isZero();

            await("every pod is replaced")
                    .atMost(target.patience().multipliedBy(3))
                    .until(() -> uids(cluster), now -> now.size() == 3 && Collections.disjoint(now, before));
            cluster.awaitSettled();
            report = traffic.stop();
        }
        assertThat(report.failures()).isEmpty();
        cluster.delete();
    }

    /** With its peers paused, a restarted node waits two seconds for their clocks, and refuses requests meanwhile. */
    @Test
    @Tag(Ability.NEEDS_KILL_9)
    @Tag(Ability.NEEDS_PAUSE)
    void aRestartedPodIsNotReadyWhileItRefusesRequests() {
        Cluster cluster = Cluster.shared(target);
        NodeClient node = cluster.nodes().getFirst();
        List<String> peers = cluster.podNames().stream()
                .filter(pod -> !pod.equals(node.name()))
                .toList();
        Set<String> reasons = new HashSet<>();
        peers.forEach(target::pause);
        try {
            assertThat(target.kill9(node.name())).isTrue();
            await("the node has stopped")
                    .atMost(target.patience())
                    .pollInterval(Cluster.POLL)
                    .until(() -> !node.isReady());
            await("the node is ready")
                    .atMost(target.patience())
                    .pollInterval(Cluster.POLL)
                    .until(node::isReady);
            // Level local needs no other member.
            await().during(Duration.ofSeconds(1))
                    .pollInterval(Cluster.POLL)
                    .untilAsserted(() -> reasons.add(
                            node.get("disruptions/absent", "consistency=local").reason()));
        } finally {
            peers.forEach(target::resume);
        }

        assertThat(reasons).containsExactly("NOT_FOUND");
        cluster.awaitSettled();
    }

    private static List<String> uids(Cluster cluster) {
        return cluster.pods().stream().map(pod -> pod.getMetadata().getUid()).toList();
    }
}
