package io.kvcluster.e2e.earlier;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvcluster.crd.Blocker;
import io.kvcluster.e2e.backup.Backups;
import io.kvcluster.e2e.backup.Bucket;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.Rollout;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Installation;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.e2e.traffic.Traffic;
import io.kvcluster.e2e.traffic.TrafficPlan;
import io.kvcluster.e2e.traffic.TrafficReport;
import io.kvcluster.ring.ProtocolLevel;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Both routes of the upgrade guide, with the chart and the images. */
@Scenario
@Tag(Scenario.LENGTHY)
@Tag(Scenario.UPGRADE)
@Tag(Ability.NEEDS_HELM)
@Tag(Ability.NEEDS_EARLIER_IMAGES)
final class UpgradeE2E {
    private final Target target;

    UpgradeE2E(Target target) {
        this.target = target;
    }

    @Test
    @Tag(Ability.NEEDS_S3)
    void aRollingUpgradeFailsNoOperationAndStartsNoRaftGroup(@TempDir Path directory) throws Exception {
        try (Target upgraded = target.openNamespace("-rolling", Installation.earlier(directory));
                Bucket bucket = new Bucket(upgraded, directory);
                Backups backups = new Backups(upgraded, bucket.location())) {
            Cluster cluster = backups.create(
                    "rolling", backups.archiving(Spec.of(upgraded).with("partitions", 16)));
            cluster.awaitSettled();
            Map<String, String> pods = cluster.incarnations();
            try (Traffic traffic = Traffic.start(cluster.connect(), TrafficPlan.steady("rolling"))) {
                upgraded.upgradeOperator(Installation.current());
                cluster.awaitStatus(
                        "reported by the new operator",
                        status -> status.unsafeSettings() != null
                                && !status.unsafeSettings().isEmpty());
                assertThat(cluster.incarnations())
                        .as("an operator upgrade restarts no pod")
                        .isEqualTo(pods);

                Rollout.setImage(cluster, Installation.current().nodeImage());
                awaitNewestLevel(cluster);
                backups.backUp(cluster, "upgraded");

                TrafficReport report = traffic.stop();
                assertThat(report.failures()).isEmpty();
                System.out.printf("e2e upgrade: none of %d operations failed%n", report.acknowledged());
            }
            assertThat(cluster.nodes())
                    .allMatch(node -> node.metrics().value("kvstore_groups_led")
                                    + node.metrics().value("kvstore_groups_without_leader")
                            == 0);
        }
    }

    @Test
    void anOlderClusterIsRefusedAndUpgradesWhileItIsStopped(@TempDir Path directory) {
        Installation older = Installation.earlier(directory).withUnsupportedNodes();
        try (Target upgraded = target.openNamespace("-older", older)) {
            Cluster cluster = new Cluster(upgraded, "older");
            cluster.apply(Spec.of(upgraded).with("partitions", 16));
            Rollout.awaitImage(cluster, older.nodeImage());
            assertThat(cluster.nodes()
                            .getFirst()
                            .put("seat", "ada", "consistency=strong")
                            .status())
                    .isEqualTo(200);

            upgraded.upgradeOperator(Installation.current());
            cluster.awaitStatus("refused", _ -> refusal(cluster).isPresent());
            assertThat(refusal(cluster).orElseThrow().remedy()).contains("to 1.0.0 first", "spec.stopped");
            Pod pod = cluster.pods().getFirst();
            cluster.restartWithoutSettling(
                    pod.getMetadata().getName(),
                    () -> upgraded.client().resource(pod).delete());
            assertThat(cluster.pods())
                    .as("also a recreated pod keeps its image")
                    .extracting(
                            each -> each.getSpec().getContainers().getFirst().getImage())
                    .containsOnly(older.nodeImage());

            cluster.patchSpec("{\"stopped\": true}");
            cluster.awaitStatus("stopped", _ -> cluster.pods().isEmpty());
            cluster.patchSpec("{\"stopped\": false}");
            Rollout.awaitImage(cluster, Installation.current().nodeImage());
            awaitNewestLevel(cluster);
            assertThat(cluster.nodes()
                            .getLast()
                            .get("seat", "consistency=strong")
                            .value())
                    .isEqualTo("ada");
            cluster.delete();
        }
    }

    private static Optional<Blocker> refusal(Cluster cluster) {
        return cluster.blockers().stream()
                .filter(blocker -> blocker.check().equals("UnsupportedRelease"))
                .findFirst();
    }

    private static void awaitNewestLevel(Cluster cluster) {
        cluster.awaitStatus(
                "at the newest level", _ -> cluster.ring().orElseThrow().level().equals(ProtocolLevel.NEWEST));
    }
}
