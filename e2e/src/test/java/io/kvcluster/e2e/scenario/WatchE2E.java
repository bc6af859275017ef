package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.e2e.traffic.Traffic;
import io.kvcluster.e2e.traffic.TrafficPlan;
import io.kvcluster.e2e.watch.HttpWatch;
import io.kvcluster.e2e.watch.Received;
import io.kvcluster.e2e.watch.WatchCache;
import io.kvcluster.e2e.watch.WatchChecker;
import io.kvcluster.e2e.watch.WatchRun;
import io.kvcluster.e2e.watch.WatchWorkload;
import io.kvcluster.e2e.watch.WatchedKeys;
import io.kvcluster.history.History;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Scenario
@Tag(Scenario.WATCH)
final class WatchE2E {
    private static final int OPERATIONS_PER_STAGE = 1_000;
    /** Includes loading the client's classes, which is slow on a busy machine. */
    private static final String KV_TIMEOUT = "--timeout=60s";

    private final Target target;

    WatchE2E(Target target) {
        this.target = target;
    }

    @Test
    void aWatchListsFollowsChangesAndResumesOnAnotherNode() throws InterruptedException {
        Cluster cluster = Cluster.shared(target);
        try (KvClient client = cluster.connect()) {
            WatchedKeys keys = new WatchedKeys(client, "watch");
            Received listed = keys.put("listed", "before the watch");
            keys.put("deleted", "soon");
            keys.put("deleted-later", "while disconnected");
            String parameters = "list=true&prefix=" + keys.prefix();
            KvCommand command =
                    KvCommand.start(cluster, "watch", "--prefix", keys.prefix(), "--list", "-o", "json", KV_TIMEOUT);
            try {
                String token;
                try (HttpWatch first = new HttpWatch(cluster.nodes().getFirst(), parameters)) {
                    first.awaitSynced(1);
                    assertThat(first.received())
                            .startsWith(new Received.Reset())
                            .contains(listed);
                    assertThat(WatchCache.replay(first.received())).isEqualTo(keys.entries());
                    awaitOutput(command, "synced");

                    first.awaitReceived(
                            keys.put("added", "during the watch"),
                            keys.delete("deleted"),
                            keys.putExpiring("expired", Duration.ofSeconds(1)));
                    token = first.token();
                }

                Received[] missed = {keys.put("added", "after the disconnect"), keys.delete("deleted-later")};
                try (HttpWatch second = new HttpWatch(cluster.nodes().getLast(), parameters + "&resume=" + token)) {
                    second.awaitSynced(1);
                    assertThat(second.received()).contains(missed).doesNotContain(new Received.Reset());
                }
                awaitOutput(command, "before the watch", "after the disconnect", keys.prefix() + "expired");
            } finally {
                command.kill();
            }

            KvCommand get = KvCommand.start(cluster, "get", "--prefix", keys.prefix(), KV_TIMEOUT);
            assertThat(get.await(target.patience().toSeconds()))
                    .as(get.output())
                    .isZero();
            assertThat(get.output())
                    .containsSubsequence(
                            keys.prefix() + "added",
                            "after the disconnect",
                            keys.prefix() + "listed",
                            "before the watch")
                    .doesNotContain("deleted", "expired");
        }
    }

    private void awaitOutput(KvCommand command, String... expected) {
        await().atMost(target.patience())
                .pollInterval(Cluster.POLL)
                .failFast(() ->
                        assertThat(command.isRunning()).as(command.output()).isTrue())
                .untilAsserted(() -> assertThat(command.output()).contains(expected));
    }

    @Test
    @Tag(Scenario.LENGTHY)
    @Tag(Ability.NEEDS_KILL_9)
    void cachesEqualTheStoreAfterARollingRestartAndALeaderFailure() {
        Cluster cluster = new Cluster(target, "watched");
        cluster.apply(Spec.of(target).with("partitions", 16).with("mode", "SingleLeader"));
        cluster.awaitSettled();
        TrafficPlan plan = new TrafficPlan(
                        "watched", 4, 1_000, Duration.ofMillis(30), Level.QUORUM, Duration.ofSeconds(5), 90, 20)
                .mixedWith(Level.EVENTUAL, Level.STRONG);
        WatchRun run;
        try (Traffic traffic = Traffic.start(cluster, plan)) {
            traffic.awaitMore(OPERATIONS_PER_STAGE, target.patience());
            try (WatchWorkload workload = new WatchWorkload(cluster, "watched-")) {

                restartEveryPod(cluster);
                traffic.awaitMore(OPERATIONS_PER_STAGE, target.patience());

                new NodeFaults(target).kill(cluster.awaitLeader());
                traffic.awaitMore(OPERATIONS_PER_STAGE, target.patience());
                History history = traffic.stop().history();
                workload.stopWriting();
                cluster.awaitSettled();
                try (KvClient client = cluster.connect()) {
                    run = workload.finish(client, List.of(history), target.patience());
                }
            }
        }
        System.out.println(run.table());
        WatchChecker checker = new WatchChecker(run);
        assertThat(checker.staleCaches()).isEmpty();
        assertThat(checker.decreasingVersions()).isEmpty();
        assertThat(checker.inventedValues()).isEmpty();
        assertThat(checker.coverageGaps(true)).isEmpty();
        cluster.delete();
    }

    private void restartEveryPod(Cluster cluster) {
        Map<String, String> before = cluster.incarnations();
        cluster.patchSpec(
                "{\"podTemplate\": {\"metadata\": {\"annotations\": {\"example.com/restarted\": \"true\"}}}}");
        await("every pod is replaced")
                .atMost(target.patience().multipliedBy(2))
                .pollInterval(Cluster.POLL)
                .until(() -> Collections.disjoint(cluster.incarnations().values(), before.values()));
        cluster.awaitSettled();
    }
}
