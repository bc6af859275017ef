package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Scenario
@Tag(Ability.NEEDS_STOP_OPERATOR)
@Tag(Scenario.LENGTHY)
final class OperatorGoneE2E {
    private final Target target;

    OperatorGoneE2E(Target target) {
        this.target = target;
    }

    @Test
    void anOperatorRestartRestartsNoPod() {
        Cluster cluster = Cluster.shared(target);
        Map<String, String> pods = cluster.incarnations();
        target.stopOperator();
        for (NodeClient node : cluster.nodes()) {
            assertThat(node.put("without-operator", "by " + node.name(), "consistency=all")
                            .status())
                    .isEqualTo(200);
        }
        // A spec change proves that the restarted operator reconciles.
        cluster.patchSpec("{\"healing\": {\"downAfter\": \"6s\"}}");
        target.startOperator();
        cluster.awaitSettled();
        assertThat(cluster.incarnations()).isEqualTo(pods);
        assertThat(cluster.status().orElseThrow().ring().epoch()).isEqualTo(1);
        cluster.patchSpec("{\"healing\": {\"downAfter\": \"5s\"}}");
        cluster.awaitSettled();
    }

    /** Before its first Raft group, a node must know that every member supports Raft, also one that it cannot ask. */
    @Test
    @Tag(Ability.NEEDS_KILL_9)
    @Tag(Ability.NEEDS_PAUSE)
    void aRestartedMajorityServesTheFirstStrongWrite() {
        Cluster cluster = new Cluster(target, "majority");
        cluster.apply(Spec.of(target).with("partitions", 8));
        cluster.awaitSettled();
        List<NodeClient> nodes = cluster.nodes();
        String absent = nodes.getLast().name();
        target.stopOperator();
        target.pause(absent);
        try {
            for (NodeClient node : nodes.subList(0, 2)) {
                assertThat(target.kill9(node.name())).isTrue();
                await(node.name() + " has stopped")
                        .atMost(target.patience())
                        .pollInterval(Cluster.POLL)
                        .until(() -> !node.isReady());
            }

            await("the strong write succeeds")
                    .atMost(target.patience())
                    .ignoreExceptions()
                    .until(
                            () -> nodes.getFirst().put("key", "value", "consistency=strong"),
                            put -> put.status() == 200);
            assertThat(nodes.getFirst().seesAllUp())
                    .as("%s has returned, because its liveness probe restarted it", absent)
                    .isFalse();
        } finally {
            target.resume(absent);
            target.startOperator();
        }
        cluster.awaitSettled();
        cluster.delete();
    }

    @Test
    void aRestartedOperatorResumesARollout() {
        Cluster cluster = Cluster.shared(target);
        Map<String, String> before = cluster.incarnations();
        cluster.patchSpec("{\"podTemplate\": {\"metadata\": {\"annotations\": {\"example.com/round\": \"interrupted-"
                + Long.toHexString(System.nanoTime()) + "\"}}}}");
        await("the first pod is replaced")
                .atMost(target.patience())
                .pollInterval(Duration.ofMillis(20))
                .until(() -> !cluster.incarnations().entrySet().containsAll(before.entrySet()));
        target.stopOperator();
        target.startOperator();
        cluster.awaitStatus(
                "rolled out",
                status -> cluster.incarnations().size() == before.size()
                        && cluster.incarnations().values().stream().noneMatch(before::containsValue));
        cluster.awaitSettled();
    }
}
