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
import io.kvcluster.e2e.traffic.Counters;
import io.kvcluster.e2e.traffic.FaultInterval;
import io.kvcluster.e2e.traffic.Traffic;
import io.kvcluster.e2e.traffic.TrafficPlan;
import io.kvcluster.e2e.traffic.TrafficReport;
import io.kvcluster.history.HistoryChecker;
import io.kvcluster.history.HistoryChecker.CheckResults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests level strong: conditional writes, the Java examples, and linearizability while leaders are killed and paused.
 * {@code e2e.strong.seconds} sets the duration.
 */
@Scenario
@Tag(Ability.NEEDS_KILL_9)
@Tag(Ability.NEEDS_PAUSE)
@Tag(Timing.TAG)
@Tag(Scenario.TIER_2)
final class StrongE2E {
    private static final long DEFAULT_SECONDS = 30;
    private static final Duration QUIET = Duration.ofSeconds(2);
    private static final Duration FAILOVER_LIMIT = Duration.ofSeconds(1);
    private static final double MIN_RATE = 200;
    private static final int KEYS = 256;
    private static final RequestOptions STRONG_OPTIONS =
            RequestOptions.DEFAULT.at(Level.STRONG).within(Duration.ofSeconds(10));
    private static final String COUNTER = "counter-0";

    private final Target target;
    private final Cluster cluster;

    StrongE2E(Target target) {
        this.target = target;
        this.cluster = new Cluster(target, "strong");
    }

    @Test
    void conditionsHoldAndHistoriesAreLinearizableWhileLeadersAreKilledAndPaused() throws InterruptedException {
        cluster.apply(Spec.of(target));
        cluster.awaitSettled();
        conditions();
        javaExamples();
        history();
        cluster.delete();
    }

    private void conditions() {
        List<NodeClient> nodes = cluster.nodes();
        NodeClient.Response first = nodes.getFirst().put("seat", "ada", "if-version=0");
        assertThat(first.status()).as("%s", first).isEqualTo(200);
        assertThat(first.json().path("consistency").asText()).isEqualTo("strong");
        String version = first.json().path("version").asText();
        assertThat(first.headers().firstValue("ETag")).hasValue("\"" + version + "\"");

        for (NodeClient node : nodes) {
            NodeClient.Response late = node.put("seat", "bob", "if-version=0");
            assertThat(late.status()).as("%s", late).isEqualTo(412);
            assertThat(late.json().path("version").asText()).isEqualTo(version);
            NodeClient.Response read = node.get("seat", "consistency=strong");
            assertThat(read.value()).as("%s", read).isEqualTo("ada");
        }
        assertThat(nodes.getLast().put("seat", "eve", "consistency=quorum").status())
                .as("a quorum write of a Raft-owned key")
                .isEqualTo(200);
        assertThat(nodes.getFirst().get("seat", "consistency=strong").value()).isEqualTo("eve");
        assertThat(nodes.getFirst().put("seat", "ada", "if-version=" + version).status())
                .as("the quorum write changed the version")
                .isEqualTo(412);
        assertThat(nodes.getFirst().delete("seat", "consistency=strong").status())
                .isEqualTo(200);
        assertThat(nodes.getLast().get("seat", "consistency=strong").status()).isEqualTo(404);
        assertThat(leaderOf("seat")).isIn(cluster.podNames());
    }

    /** Two concurrent Counter programs must not lose an increment. */
    private void javaExamples() throws InterruptedException {
        List<KvCommand> programs = Stream.of("Greeting", "Counter", "Counter")
                .map(name -> KvCommand.example(cluster, name))
                .toList();
        try {
            for (KvCommand program : programs) {
                assertThat(program.await(target.patience().toSeconds()))
                        .as(program::output)
                        .isZero();
            }
        } finally {
            programs.forEach(KvCommand::kill);
        }
        assertThat(programs.stream().flatMap(program -> program.output().lines()))
                .contains("hello from Java", "visits: 1", "visits: 2");
    }

    private void history() {
        HistoryChecker checker = HistoryChecker.linearizable();
        long seconds = Settings.number("strong.seconds", DEFAULT_SECONDS);
        List<Duration> everyKey = new ArrayList<>();
        NodeFaults nodes = new NodeFaults(target);
        List<FaultInterval> faults = new ArrayList<>();
        TrafficPlan plan = new TrafficPlan(
                        "strong", 16, 64, Duration.ofMillis(32), Level.STRONG, Duration.ofSeconds(5), 50, 5)
                .withCompareAndSet(30);
        TrafficReport report;
        Counters.Report counted;
        double slower;
        try (Slowness slowness = Slowness.watch();
                KvClient client = cluster.connect();
                Traffic traffic = Traffic.start(cluster, plan);
                Counters counters = Counters.start(cluster, 4, List.of(COUNTER, "counter-1"))) {
            traffic.awaitAcknowledged(200, target.patience());
            putEveryKey(client);
            long end = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
            for (int round = 0; round < 2 || System.nanoTime() < end; round++) {
                NodeFaults.sleep(QUIET);
                String leader = leaderOf(COUNTER);
                if (round % 2 == 0) {
                    FaultInterval kill = nodes.kill(leader);
                    faults.add(kill);
                    everyKey.add(putEveryKey(client).minusNanos(kill.toNanos()));
                } else {
                    faults.add(nodes.pause(leader));
                }
                cluster.awaitSettled();
            }
            NodeFaults.sleep(QUIET);
            counted = counters.stop();
            report = traffic.stop();
            slower = slowness.factor();
        }
        Duration failOver = everyKey.stream().sorted().toList().get(everyKey.size() / 2);
        Results.of("strong", target)
                .with("seconds", seconds)
                .with("faults", faults.stream().map(FaultInterval::description).toList())
                .with("operations", report.operations().size())
                .with("unknown", report.unknown())
                .with("notApplied", report.failures().size() - report.unknown())
                .with("acknowledgedPerSecondOutsideFaults", Math.round(report.rateOutside(faults, Duration.ZERO)))
                .with(
                        "everyKeyMillis",
                        everyKey.stream().map(Duration::toMillis).toList())
                .with("longestGapMillis", report.longestGap().toMillis())
                .with("p50Micros", report.percentileMicros(50))
                .with("p99Micros", report.percentileMicros(99))
                .with("steps", counted.steps())
                .with("mismatches", counted.mismatches())
                .with("slowness", slower)
                .publish();
        CheckResults results = checker.check(report.history());
        assertThat(results.passed()).as("%s", results).isTrue();
        assertThat(counted.wrong()).isEmpty();
        assertThat(counted.steps())
                .as("minimum increments for a meaningful run")
                .isGreaterThan(100);
        assertThat(faults).hasSizeGreaterThanOrEqualTo(2);
        assertThat(report.rateOutside(faults, Duration.ZERO)).isPositive();
        Timing.rateAtLeast(
                "strong: throughput between faults", report.rateOutside(faults, Duration.ZERO), MIN_RATE / slower);
        Timing.atMost("strong: median failover", failOver, FAILOVER_LIMIT.multipliedBy((long) Math.ceil(slower)));
    }

    /** Puts keys of every partition, and returns the completion time as {@link System#nanoTime}. */
    private static Duration putEveryKey(KvClient client) {
        List<CompletableFuture<WriteOutcome>> puts = IntStream.range(0, KEYS)
                .mapToObj(i -> client.putAsync(
                        ByteString.copyFromUtf8("every-" + i), ByteString.copyFromUtf8("v"), STRONG_OPTIONS))
                .toList();
        puts.forEach(put -> assertThat(put.join()).isNotInstanceOf(WriteOutcome.NotApplied.class));
        return Duration.ofNanos(System.nanoTime());
    }

    /** Returns the Raft leader that the nodes report for the key, and retries during an election. */
    private String leaderOf(String key) {
        List<String> found = new ArrayList<>();
        await("a leader for " + key)
                .atMost(target.patience())
                .pollInterval(Cluster.POLL)
                .until(() -> {
                    cluster.nodes().stream()
                            .map(node ->
                                    node.getPath("/mapping?key=" + key).json().path("leader"))
                            .filter(leader -> !leader.isMissingNode())
                            .findFirst()
                            .ifPresent(leader -> found.add(leader.asText()));
                    return !found.isEmpty();
                });
        return found.getLast();
    }
}
