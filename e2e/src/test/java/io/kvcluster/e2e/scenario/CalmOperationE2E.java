package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.Watch;
import io.fabric8.kubernetes.client.Watcher;
import io.fabric8.kubernetes.client.WatcherException;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.crd.KvCluster;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Normal starts and restarts raise no Warning event, and no status in between suggests a recovery, a restore or a network fault. */
@Scenario
@Tag(Scenario.LENGTHY)
final class CalmOperationE2E {
    private final Target target;
    private final Set<String> statuses = ConcurrentHashMap.newKeySet();

    CalmOperationE2E(Target target) {
        this.target = target;
    }

    @Test
    void aStartARestartAScaleUpAndAStop() {
        Cluster cluster = new Cluster(target, "calm");
        assertCalm(cluster, () -> {
            cluster.apply(Spec.single(target).with("partitions", 8));
            cluster.awaitSettled();
            cluster.restart("calm-0", () -> cluster.patchSpec("{\"electionTimeoutMillis\": 1000}"));

            cluster.patchSpec("{\"replicas\": 3, \"replicationFactor\": 3, \"defaultConsistency\": \"Strong\"}");
            cluster.awaitSettled();
            cluster.restart("calm-2", () -> cluster.patchSpec("{\"electionTimeoutMillis\": 1500}"));
            cluster.restart(
                    "calm-2",
                    () -> cluster.pods()
                            .forEach(pod -> target.client().resource(pod).delete()));

            cluster.patchSpec("{\"stopped\": true}");
            cluster.awaitStatus("stopped", status -> "Stopped".equals(status.phase()));
            cluster.patchSpec("{\"stopped\": false}");
            cluster.awaitSettled();
        });
    }

    /** A watch would not survive the restart of the API server, so the status is polled. */
    @Test
    @Tag(Ability.NEEDS_RESTART_EVERYTHING)
    void aRestartOfAllComponents() {
        Cluster cluster = new Cluster(target, "rebooted");
        cluster.apply(Spec.of(target).with("partitions", 8));
        cluster.awaitSettled();

        target.restartEverything();
        cluster.awaitStatus("serving again", status -> {
            statuses.add(Serialization.asJson(status));
            return "Ready".equals(status.phase()) && cluster.nodes().stream().allMatch(NodeClient::isReady);
        });

        assertCalm(cluster);
    }

    private void assertCalm(Cluster cluster, Runnable operations) {
        try (Watch _ = cluster.resource().watch(new Watcher<>() {
            @Override
            public void eventReceived(Action action, KvCluster changed) {
                statuses.add(Serialization.asJson(changed.getStatus()));
            }

            @Override
            public void onClose(WatcherException cause) {
                statuses.add("the watch failed");
            }
        })) {
            operations.run();
        }
        assertThat(statuses).anyMatch(status -> status.contains("\"phase\":\"Starting\""));
        assertCalm(cluster);
    }

    private void assertCalm(Cluster cluster) {
        String uid = cluster.find().orElseThrow().getMetadata().getUid();
        assertThat(target.client()
                        .v1()
                        .events()
                        .inNamespace(target.namespace())
                        .list()
                        .getItems())
                .filteredOn(event -> uid.equals(event.getInvolvedObject().getUid())
                        && event.getType().equals("Warning"))
                .extracting(event -> event.getReason() + ": " + event.getMessage())
                .isEmpty();
        assertThat(statuses.stream()
                        .filter(Pattern.compile(
                                        "kv recover|force-recovery|kv restore|network policies|\"Unavailable\"|the watch failed")
                                .asPredicate()))
                .isEmpty();
        cluster.delete();
    }
}
