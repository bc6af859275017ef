package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvcluster.client.KvClient;
import io.kvcluster.crd.Blocker;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Kubectl;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.e2e.watch.HttpWatch;
import io.kvcluster.e2e.watch.Received;
import io.kvcluster.e2e.watch.WatchCache;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingCheck;
import io.kvcluster.ring.RingJson;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Volumes are lost for good, and an administrator rebuilds the cluster from the surviving member. */
@Scenario
@Tag(Scenario.LENGTHY)
final class MajorityLostE2E {
    private static final String STRONG = "consistency=strong";
    private static final List<String> KEYS =
            IntStream.range(0, 48).mapToObj(i -> "key-" + i).toList();
    private static final String DELETED = "deleted";

    private final Target target;

    MajorityLostE2E(Target target) {
        this.target = target;
    }

    @Test
    void aLeaderlessClusterIsRebuiltFromOneOfThreeVolumes() {
        Cluster cluster = filled("majority", spec().with("resp", Map.of()));
        NodeClient survivor = cluster.nodes().getLast();
        assertThat(survivor.redis("HINCRBY hash count 1")).containsExactly(":1");
        await().atMost(target.patience())
                .until(() -> survivor.get("hash", "consistency=local").status() == 200);
        String token = watchToken(cluster);
        loseAllButTheLast(cluster);

        cluster.annotate("kvcluster.io/force-recovery", Long.toString(epoch(cluster)));

        assertRebuilt(cluster);
        assertThat(cluster.events("ForcedRecovery"))
                .singleElement()
                .asString()
                .contains("Surviving members: majority-2");
        assertThat(cluster.nodes().getFirst().redis("HINCRBY hash count 1")).containsExactly(":2");
        assertRingIsReadableByEarlierClients(cluster);
        assertWatchCannotResume(cluster, token);
        cluster.delete();
    }

    @Test
    void aSingleLeaderClusterIsRebuiltFromOneOfThreeVolumes() {
        Cluster cluster = filled("majority-led", spec().with("mode", "SingleLeader"));
        String annotation = loseAllButTheLast(cluster).object();

        cluster.annotate("kvcluster.io/force-recovery", annotation.substring(annotation.indexOf('=') + 1));

        assertRebuilt(cluster);
        cluster.delete();
    }

    /** The leader may transfer leadership as its pod stops. Then nothing is lost, and the replacement needs no confirmation. */
    @Test
    void twoMembersWithWriteQuorumOneReplaceTheLeadersVolume() {
        Cluster cluster = filled(
                "pair",
                spec().with("replicas", 2)
                        .with("replicationFactor", 2)
                        .with("mode", "SingleLeader")
                        .with("quorums", Map.of("read", 1, "write", 1)));
        String leader = cluster.awaitLeader();
        String store = cluster.storeOf(leader);
        long before = epoch(cluster);

        LostVolumes.lose(cluster, List.of(leader));
        cluster.awaitStatus(
                "replacing the store or asking for a decision",
                _ -> epoch(cluster) > before || blocker(cluster, "OnlyCopyLost").isPresent());
        blocker(cluster, "OnlyCopyLost").ifPresent(_ -> cluster.confirmReplacement(store));

        assertRebuilt(cluster);
        cluster.delete();
    }

    @Test
    @Tag(Ability.NEEDS_KUBECTL)
    void thePluginPreviewsAndConfirms() {
        Cluster cluster = filled("plugin", spec());
        Kubectl kubectl = Kubectl.of(target);
        Kubectl.ExitResult healthy = kubectl.kv("recover", "plugin", "--confirm");
        assertThat(healthy.exitCode()).as(healthy.output()).isEqualTo(1);
        assertThat(healthy.output()).contains("offers no forced recovery");
        loseAllButTheLast(cluster);

        assertThat(kubectl.kv("recover", "plugin").output())
                .contains(
                        "  Surviving members: plugin-2\n",
                        "may lose acknowledged writes: 16 (0-15)\n",
                        "kvcluster.io/force-recovery=1:plugin-0,plugin-1");
        assertThat(kubectl.kv("recover", "plugin", "--confirm=1:plugin-0").output())
                .contains("the current recovery is 1:plugin-0,plugin-1; nothing was changed");
        assertThat(epoch(cluster)).isEqualTo(1);
        Kubectl.ExitResult confirmed = kubectl.kv("recover", "plugin", "--confirm");

        assertThat(confirmed.exitCode()).as(confirmed.output()).isZero();
        assertThat(confirmed.output()).contains("Recovery complete");
        assertThat(cluster.has("Ready", "True")).isTrue();
        assertRebuilt(cluster);
        cluster.delete();
    }

    private Spec spec() {
        return Spec.of(target).without("topology").with("partitions", 16);
    }

    /** Half of the keys are written at strong and half at quorum. Returns when every member has them. */
    private Cluster filled(String name, Spec spec) {
        Cluster cluster = new Cluster(target, name);
        cluster.apply(spec);
        cluster.awaitSettled();
        succeed(cluster, node -> node.put(DELETED, "gone", STRONG));
        succeed(cluster, node -> node.delete(DELETED, STRONG));
        for (String key : KEYS) {
            succeed(cluster, node -> node.put(key, key, key.hashCode() % 2 == 0 ? STRONG : "consistency=quorum"));
        }
        for (NodeClient node : cluster.nodes()) {
            await(node.name() + " has every key")
                    .atMost(target.patience())
                    .until(() -> node.get(DELETED, "consistency=local").status() == 404
                            && KEYS.stream()
                                    .allMatch(key ->
                                            node.get(key, "consistency=local").status() == 200));
        }
        return cluster;
    }

    /** Returns the operator's offer of a recovery. */
    private Blocker loseAllButTheLast(Cluster cluster) {
        long before = epoch(cluster);
        LostVolumes.lose(cluster, cluster.podNames().subList(0, 2));
        cluster.awaitStatus(
                "offering a recovery",
                _ -> blocker(cluster, "RecoveryAvailable").isPresent());
        assertThat(cluster.has("Available", "False")).isTrue();
        assertThat(epoch(cluster)).isEqualTo(before);
        return blocker(cluster, "RecoveryAvailable").orElseThrow();
    }

    private void assertRebuilt(Cluster cluster) {
        cluster.awaitSettled();
        for (String key : KEYS) {
            assertThat(succeed(cluster, node -> node.get(key, STRONG)).value()).isEqualTo(key);
            succeed(cluster, node -> node.put(key, "again", STRONG));
            assertThat(succeed(cluster, node -> node.get(key, "consistency=all"))
                            .value())
                    .isEqualTo("again");
        }
        assertThat(cluster.nodes()).anyMatch(node -> node.get(DELETED, STRONG).status() == 404);
    }

    private static String watchToken(Cluster cluster) {
        try (HttpWatch watch = new HttpWatch(cluster.nodes().getLast(), "prefix=key-")) {
            watch.awaitSynced(1);
            return watch.token();
        }
    }

    /** A forced recovery can lose writes that a watcher has seen, so even the survivor must reject its earlier token. */
    private static void assertWatchCannotResume(Cluster cluster, String token) {
        NodeClient survivor = cluster.nodes().getLast();
        try (HttpWatch refused = new HttpWatch(survivor, "prefix=key-&resume=" + token);
                HttpWatch listing = new HttpWatch(survivor, "prefix=key-&list=true&resume=" + token)) {
            NodeClient.Response response = refused.awaitEnd();
            assertThat(response.status()).as("%s", response).isEqualTo(410);
            assertThat(response.reason()).isEqualTo("HISTORY_GONE");
            listing.awaitSynced(1);
            assertThat(listing.received()).startsWith(new Received.Reset());
            assertThat(WatchCache.replay(listing.received())).containsOnlyKeys(KEYS);
        }
    }

    /** Earlier clients reject unknown fields and verify the hash. */
    private void assertRingIsReadableByEarlierClients(Cluster cluster) {
        NodeClient node = cluster.nodes().getFirst();
        assertThat(ring(node.getPath("/ring")).table().hasRecovery()).isFalse();
        assertThat(ring(node.getPath("/ring?include=recovery")).recoveryEpoch()).isEqualTo(2);
        try (KvClient client = cluster.connect()) {
            await("the client accepts the ring")
                    .atMost(target.patience())
                    .until(() -> client.ring().isPresent());
            assertThat(client.ring().orElseThrow().table().hasRecovery()).isFalse();
        }
    }

    private static Ring ring(NodeClient.Response answer) {
        RingCheck check = RingJson.read(answer.text());
        assertThat(check).isInstanceOf(RingCheck.Valid.class);
        return ((RingCheck.Valid) check).ring();
    }

    /** Sends the request to each node in turn until one succeeds: followers of a single leader refuse writes. */
    private NodeClient.Response succeed(Cluster cluster, Function<NodeClient, NodeClient.Response> request) {
        return await().atMost(target.patience())
                .pollDelay(Duration.ZERO)
                .pollInterval(Cluster.POLL)
                .until(
                        () -> cluster.nodes().stream()
                                .map(request)
                                .filter(answer -> answer.status() / 100 == 2)
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private static Optional<Blocker> blocker(Cluster cluster, String check) {
        return cluster.blockers().stream()
                .filter(blocker -> blocker.check().equals(check))
                .findFirst();
    }

    private static long epoch(Cluster cluster) {
        return cluster.status().orElseThrow().ring().epoch();
    }
}
