package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.WriteOutcome;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.result.Results;
import io.kvcluster.e2e.result.Timing;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.testbed.Slowness;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.e2e.traffic.FaultInterval;
import io.kvcluster.e2e.traffic.Traffic;
import io.kvcluster.e2e.traffic.TrafficPlan;
import io.kvcluster.e2e.traffic.TrafficReport;
import io.kvcluster.history.HistoryChecker;
import io.kvcluster.history.HistoryChecker.CheckResults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests single-leader mode. {@code e2e.led.seconds} sets the duration of the leader kills, and {@code
 * e2e.modes.seconds} that of the mode and quorum changes.
 */
@Scenario
@Tag(Ability.NEEDS_KILL_9)
@Tag(Scenario.LENGTHY)
final class SingleLeaderE2E {
    private static final long KILLING_SECONDS = Settings.number("led.seconds", 15);
    private static final long CHANGING_SECONDS = Settings.number("modes.seconds", 20);
    /** The minimum number of kills for a meaningful median. */
    private static final int KILLS = 3;

    private static final Duration QUIET = Duration.ofSeconds(2);
    private static final Duration FAIL_OVER = Duration.ofSeconds(1);
    private static final int KEYS = 128;

    /** The spec patches that are applied in a cycle under load. */
    private static final List<String> CHANGES = List.of(
            "{\"mode\": \"SingleLeader\"}",
            "{\"quorums\": {\"write\": 3}}",
            "{\"quorums\": {\"write\": 1}}",
            "{\"quorums\": {\"write\": 2}}",
            "{\"mode\": \"Leaderless\"}");

    private final Target target;

    SingleLeaderE2E(Target target) {
        this.target = target;
    }

    private Spec spec() {
        return Spec.of(target).with("partitions", 16);
    }

    @Test
    @Tag(Timing.TAG)
    void followersRefuseWritesAndOneOfThemTakesOverWhenTheLeaderIsKilled() {
        HistoryChecker checker = HistoryChecker.linearizable();
        Cluster cluster = new Cluster(target, "led");
        cluster.apply(spec().with("mode", "SingleLeader").with("quorums", Map.of("write", 2)));
        cluster.awaitSettled();
        assertFollowersRejectWrites(cluster);

        NodeFaults nodes = new NodeFaults(target);
        List<FaultInterval> faults = new ArrayList<>();
        List<Duration> everyKey = new ArrayList<>();
        TrafficReport report;
        double slower;
        try (Slowness slowness = Slowness.watch();
                KvClient client = cluster.connect();
                Traffic traffic = Traffic.start(cluster, TrafficPlan.hot("led"))) {
            traffic.awaitAcknowledged(200, target.patience());
            putEveryKey(client);
            long end = System.nanoTime() + Duration.ofSeconds(KILLING_SECONDS).toNanos();
            while (System.nanoTime() < end || faults.size() < KILLS) {
                NodeFaults.sleep(QUIET);
                FaultInterval kill = nodes.kill(cluster.awaitLeader());
                faults.add(kill);
                everyKey.add(putEveryKey(client).minusNanos(kill.toNanos()));
                cluster.awaitSettled();
            }
            report = traffic.stop();
            slower = slowness.factor();
        }
        Results.of("single-leader", target)
                .with("kills", faults.size())
                .with("operations", report.operations().size())
                .with("unknown", report.unknown())
                .with(
                        "everyKeyMillis",
                        everyKey.stream().map(Duration::toMillis).toList())
                .with("longestGapMillis", report.longestGap().toMillis())
                .with("p99Micros", report.percentileMicros(99))
                .with("slowness", slower)
                .publish();
        CheckResults results = checker.check(report.history());
        assertThat(results.passed()).as("%s", results).isTrue();
        assertThat(report.failures().size() - report.unknown()).isZero();
        Duration median = everyKey.stream().sorted().toList().get((everyKey.size() - 1) / 2);
        Timing.atMost("single leader: median failover", median, FAIL_OVER.multipliedBy((long) Math.ceil(slower)));
        cluster.delete();
    }

    private void assertFollowersRejectWrites(Cluster cluster) {
        await("all nodes report the same leader")
                .atMost(target.patience())
                .pollInterval(Cluster.POLL)
                .until(() -> cluster.nodes().stream()
                        .allMatch(node -> node.getPath("/health")
                                .json()
                                .path("leader")
                                .asText()
                                .equals(cluster.awaitLeader())));
        String leader = cluster.awaitLeader();
        await("the leader accepts a write")
                .atMost(target.patience())
                .pollInterval(Cluster.POLL)
                .until(() -> cluster.node(leader).put("a", "1", "").status() == 200);
        for (NodeClient node : cluster.nodes()) {
            boolean leads = node.name().equals(leader);
            assertThat(node.getPath("/health").json().path("node_type").asText())
                    .isEqualTo(leads ? "leader" : "follower");
            if (!leads) {
                NodeClient.Response refused = node.put("a", "2", "consistency=local");
                assertThat(refused.status()).as("%s", refused).isEqualTo(403);
                assertThat(refused.reason()).isEqualTo("NOT_LEADER");
                assertThat(refused.json().path("leader").asText()).isEqualTo(leader);
                assertThat(refused.headers().firstValue("X-KV-Leader")).isPresent();
                assertThat(node.get("a", "consistency=quorum").value()).isEqualTo("1");
            }
        }
    }

    /** Puts keys of every partition, and returns the completion time as {@link System#nanoTime}. */
    private static Duration putEveryKey(KvClient client) {
        RequestOptions patient = RequestOptions.DEFAULT.within(Duration.ofSeconds(10));
        List<CompletableFuture<WriteOutcome>> puts = IntStream.range(0, KEYS)
                .mapToObj(i ->
                        client.putAsync(ByteString.copyFromUtf8("every-" + i), ByteString.copyFromUtf8("v"), patient))
                .toList();
        puts.forEach(put -> assertThat(put.join()).isNotInstanceOf(WriteOutcome.NotApplied.class));
        return Duration.ofNanos(System.nanoTime());
    }

    @Test
    void modeAndQuorumsChangeUnderLoadWithoutAFailedOperation() {
        HistoryChecker checker = HistoryChecker.linearizable();
        Cluster cluster = new Cluster(target, "modes");
        cluster.apply(spec());
        cluster.awaitSettled();
        List<Long> changes = new ArrayList<>();
        TrafficReport report;
        try (Traffic traffic =
                Traffic.start(cluster, TrafficPlan.steady("modes").mixedWith(Level.ALL, Level.STRONG))) {
            traffic.awaitAcknowledged(200, target.patience());
            long end = System.nanoTime() + Duration.ofSeconds(CHANGING_SECONDS).toNanos();
            while (System.nanoTime() < end || changes.size() < CHANGES.size()) {
                long began = System.nanoTime();
                cluster.patchSpec(CHANGES.get(changes.size() % CHANGES.size()));
                cluster.awaitSettled();
                changes.add(Duration.ofNanos(System.nanoTime() - began).toMillis());
                traffic.awaitMore(100, target.patience());
            }
            report = traffic.stop();
        }
        Results.of("modes", target)
                .with("changeMillis", changes)
                .with("operations", report.operations().size())
                .with("failed", report.failures().size())
                .with("longestGapMillis", report.longestGap().toMillis())
                .with("p99Micros", report.percentileMicros(99))
                .publish();
        CheckResults results = checker.check(report.history());
        assertThat(results.passed()).as("%s", results).isTrue();
        assertThat(report.failures()).isEmpty();
        cluster.delete();
    }
}
