package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.fabric8.kubernetes.api.model.Condition;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Watch;
import io.kvcluster.client.WatchEvent;
import io.kvcluster.client.WatchOptions;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.MemberStatus;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.KeyListing;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes warm up before they take clients, except in an outage, and users see nothing of the warm-up's requests. */
@Scenario
@Tag(Scenario.LENGTHY)
@Tag(Ability.NEEDS_KILL_9)
final class WarmUpE2E {
    /** Long enough for the status to report the warm-up. */
    private static final int LIMIT_SECONDS = (int) Math.min(600, 15 * Settings.slowness());

    private static final ByteString KEY = ByteString.copyFromUtf8("mine");

    private final Target target;
    private final Cluster cluster;

    WarmUpE2E(Target target) {
        this.target = target;
        this.cluster = new Cluster(target, "warming");
    }

    @Test
    void nodesWarmUpAfterEachStartExceptInAnOutage() throws InterruptedException {
        cluster.apply(Spec.of(target).with("partitions", 8).withWarmUp(LIMIT_SECONDS));
        aNewClusterReportsItsWarmUp();
        theWarmUpIsInvisibleToUsers();
        aRollingRestartWaitsForEachWarmUp();
        anOutageSkipsTheWarmUp();
        aNewMemberReceivesPartitionsOnlyWhenItIsWarm();
        cluster.delete();
    }

    private void aNewClusterReportsItsWarmUp() {
        cluster.awaitStatus(
                "unavailable only because it warms up",
                status -> status.phase().equals("WarmingUp")
                        && reason(status, "Available").equals("WarmingUp")
                        && reason(status, "Degraded").equals("FullyReplicated")
                        && warmingUp(status).size() == 3);
    }

    /** The watch opens while the nodes warm up. Its first change must be the put that follows the warm-up. */
    private void theWarmUpIsInvisibleToUsers() throws InterruptedException {
        try (KvClient client = cluster.connect();
                Watch watch = client.watch(WatchOptions.prefix(ByteString.EMPTY).within(target.patience()))) {
            cluster.awaitSettled();
            assertThat(cluster.has("Ready", "True")).isTrue();
            List<String> operations = new ArrayList<>();
            for (NodeClient node : cluster.nodes()) {
                assertThat(warmUps(node, "warm") + warmUps(node, "time-limit")).isEqualTo(1);
                operations.addAll(node.metrics().lines().stream()
                        .filter(line -> line.startsWith("kvstore_operations_total") && !line.endsWith(" 0.0"))
                        .toList());
            }
            assertThat(operations)
                    .as("only the reads with which the Java client probes a node")
                    .allMatch(line -> line.contains("\"quorum\",operation=\"get\",outcome=\"not_found\""));

            assertThat(cluster.nodes()
                            .getFirst()
                            .put(KEY.toStringUtf8(), "kept", "consistency=all")
                            .status())
                    .isEqualTo(200);
            WatchEvent event;
            do {
                event = watch.next(target.patience()).orElseThrow();
            } while (event instanceof WatchEvent.Checkpoint);
            assertThat(event)
                    .isInstanceOfSatisfying(
                            WatchEvent.Put.class, put -> assertThat(put.key()).isEqualTo(KEY));
            assertThat(KeyListing.of(client, "", Duration.ofSeconds(10)))
                    .isEqualTo(new KvClient.Answer.Got<>(List.of(KEY)));
        }
    }

    private void aRollingRestartWaitsForEachWarmUp() {
        Map<String, String> before = cluster.incarnations();
        Set<String> warmed = new HashSet<>();
        Set<String> obstacles = new HashSet<>();
        cluster.patchSpec("""
                {"podTemplate": {"metadata": {"annotations": {"kvcluster.io/restarted-at": "2026-01-01T00:00:00Z"}}}}""");
        cluster.awaitStatus("restarted", target.patience().multipliedBy(3), status -> {
            long ready = cluster.pods().stream().filter(Cluster::isReady).count();
            assertThat(ready).as("ready pods").isGreaterThanOrEqualTo(2);
            warmed.addAll(warmingUp(status));
            status.blockedBy().forEach(blocker -> obstacles.add(blocker.message()));
            return ready == 3
                    && Collections.disjoint(
                            before.values(), cluster.incarnations().values());
        });
        cluster.awaitSettled();
        assertThat(warmed).isEqualTo(before.keySet());
        assertThat(obstacles).anyMatch(message -> message.endsWith(" is warming up"));
    }

    private void anOutageSkipsTheWarmUp() {
        Map<String, String> before = cluster.incarnations();
        before.keySet().forEach(pod -> assertThat(target.kill9(pod)).isTrue());
        cluster.awaitStatus(
                "restarted",
                _ -> Collections.disjoint(
                        before.values(), cluster.incarnations().values()));
        cluster.awaitSettled();
        // A node that returns late may find that another one already takes clients.
        assertThat(cluster.nodes()).anyMatch(node -> warmUps(node, "outage") == 1);
        assertThat(cluster.nodes()
                        .getLast()
                        .get(KEY.toStringUtf8(), "consistency=quorum")
                        .value())
                .isEqualTo("kept");
    }

    private void aNewMemberReceivesPartitionsOnlyWhenItIsWarm() {
        cluster.resource().scale(4);
        cluster.awaitStatus("a member of the ring warms up", status -> {
            Ring ring = cluster.ring().orElseThrow();
            return ring.members().size() == 4 && !warmingUp(status).isEmpty();
        });
        Member added = cluster.ring().orElseThrow().members().getLast();
        cluster.awaitStatus("moving partitions", _ -> {
            Ring ring = cluster.ring().orElseThrow();
            return IntStream.range(0, ring.partitions()).anyMatch(p -> ring.isHolder(p, added.getStoreId()));
        });
        NodeClient node = cluster.node(added.getName());
        assertThat(warmUps(node, "warm") + warmUps(node, "time-limit")).isEqualTo(1);
        cluster.awaitSettled();
    }

    private static double warmUps(NodeClient node, String result) {
        return node.metrics().containing("result=\"" + result + "\"").value("kvstore_warm_ups_total");
    }

    private static List<String> warmingUp(KvClusterStatus status) {
        return status.members().stream()
                .filter(member -> Boolean.TRUE.equals(member.warmingUp()))
                .map(MemberStatus::name)
                .toList();
    }

    private static String reason(KvClusterStatus status, String type) {
        return status.conditions().stream()
                .filter(condition -> condition.getType().equals(type))
                .map(Condition::getReason)
                .findFirst()
                .orElseThrow();
    }
}
