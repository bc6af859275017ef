package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvcluster.client.cli.KvMain;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every node serves puts with one full disk. {@code kv status} fails, and puts name the cause, once full disks prevent writes. */
@Scenario
@Tag(Ability.NEEDS_FULL_DISK)
@Tag(Scenario.LENGTHY)
final class FullDiskStatusE2E {
    private final Target target;

    FullDiskStatusE2E(Target target) {
        this.target = target;
    }

    @Test
    void statusNamesFullDisksAndFailsOnceAMajorityIsFull() {
        Cluster cluster = new Cluster(target, "full");
        cluster.apply(Spec.of(target).with("partitions", 8));
        cluster.awaitSettled();
        List<String> pods = cluster.podNames();
        try {
            target.fillDisk(pods.get(0));
            awaitStatus(cluster, 0, "full: " + pods.get(0));
            awaitStatus(cluster, 0, "all served at quorum; replicas with a full disk miss new values");
            for (NodeClient node : cluster.nodes()) {
                for (String level : List.of("one", "eventual", "quorum")) {
                    NodeClient.Response put = node.put("served", "value", "consistency=" + level);
                    assertThat(put.status())
                            .as("put at %s through %s: %s", level, node.name(), put)
                            .isEqualTo(200);
                }
            }
            target.fillDisk(pods.get(1));
            awaitStatus(cluster, 1, "8 partitions refuse puts");
            for (NodeClient node : cluster.nodes()) {
                for (String level : List.of("eventual", "quorum", "strong")) {
                    NodeClient.Response refused = node.put(level, "value", "consistency=" + level);
                    assertThat(refused.reason())
                            .as("put at %s through %s: %s", level, node.name(), refused)
                            .isEqualTo("DISK_FULL");
                }
            }
        } finally {
            pods.subList(0, 2).forEach(target::freeDisk);
        }
        awaitStatus(cluster, 0, "all served, all replicas up");
        for (String level : List.of("eventual", "quorum", "strong")) {
            await().atMost(target.patience())
                    .untilAsserted(() -> assertThat(cluster.nodes()
                                    .getFirst()
                                    .put(level, "value", "consistency=" + level)
                                    .status())
                            .isEqualTo(200));
        }
        cluster.delete();
    }

    private void awaitStatus(Cluster cluster, int exitCode, String text) {
        NodeClient node = cluster.nodes().getFirst();
        await().atMost(target.patience()).untilAsserted(() -> {
            // A node notices a full disk when it needs space.
            NodeClient.Response _ = node.putBytes("filler", new byte[1 << 20], "consistency=all");
            StringWriter output = new StringWriter();
            int code = KvMain.run(
                    new PrintWriter(output),
                    new PrintWriter(output),
                    "status",
                    "--server",
                    node.address().grpc().toString());
            assertThat(output.toString()).contains(text);
            assertThat(code).isEqualTo(exitCode);
        });
    }
}
