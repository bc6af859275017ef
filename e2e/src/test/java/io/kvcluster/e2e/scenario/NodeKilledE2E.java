package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.kvcluster.client.ClientReason;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.WriteOutcome;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.MemberStatus;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.result.Results;
import io.kvcluster.e2e.result.Timing;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Slowness;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.e2e.traffic.FaultInterval;
import io.kvcluster.e2e.traffic.Traffic;
import io.kvcluster.e2e.traffic.TrafficPlan;
import io.kvcluster.e2e.traffic.TrafficReport;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Scenario
@Tag(Ability.NEEDS_KILL_9)
@Tag(Timing.TAG)
@Tag(Scenario.TIER_2)
final class NodeKilledE2E {
    private static final Duration DOWN_AFTER = Duration.ofSeconds(5);
    private static final Duration NOTICED = Duration.ofSeconds(1);
    private static final Duration UP_SEEN = Duration.ofSeconds(2);
    private static final Duration FIRST_SUCCESS = Duration.ofSeconds(1);
    /**
     * The time for a client's event loop to notice closed connections. Requests sent before that also count as in
     * flight.
     */
    private static final Duration DISCONNECT_DELAY = Duration.ofMillis(100);

    private static final Duration OVERLOAD_ALLOWANCE = Duration.ofSeconds(30);
    private static final int OPERATIONS = 120;
    /** Enough keys to cover every partition, and therefore every primary. */
    private static final int KEY_COUNT = 512;
    /** The maximum number of connections from the client to one node. */
    private static final int CONNECTIONS = 3;

    private final Target target;

    NodeKilledE2E(Target target) {
        this.target = target;
    }

    @Test
    void aKillFailsOnlyOperationsInFlight() {
        Cluster cluster = Cluster.shared(target);
        String victim = cluster.podNames().getFirst();
        try (Slowness slowness = Slowness.watch();
                KvClient client = cluster.connect();
                Traffic traffic = Traffic.start(cluster, TrafficPlan.steady("killed"))) {
            traffic.awaitAcknowledged(OPERATIONS, target.patience());
            putEveryKey(client);
            FaultInterval kill = FaultInterval.measure(
                    "kill -9 " + victim, () -> assertThat(target.kill9(victim)).isTrue());
            Duration everyKey = putEveryKey(client).minusNanos(kill.toNanos());
            long soFar = traffic.acknowledged();
            cluster.awaitSettled();
            traffic.awaitAcknowledged(soFar + OPERATIONS, target.patience());
            TrafficReport report = traffic.stop();
            double slower = slowness.factor();

            Results.of("node-killed", target)
                    .with("operations", report.operations().size())
                    .with("failed", report.failures().size())
                    .with("firstSuccessMillis", report.firstSuccessAfter(kill).toMillis())
                    .with("everyKeyMillis", everyKey.toMillis())
                    .with("longestGapMillis", report.longestGap().toMillis())
                    .with("p50Micros", report.percentileMicros(50))
                    .with("p99Micros", report.percentileMicros(99))
                    .with("slowness", slower)
                    .publish();
            OperationsInFlight.assertNothingElseFailed(report, kill.extendedBy(times(slower, DISCONNECT_DELAY)));
            Timing.atMost(
                    "quorum: first success after a kill", report.firstSuccessAfter(kill), times(slower, FIRST_SUCCESS));
            Timing.atMost("quorum: all keys written after a kill", everyKey, times(slower, FIRST_SUCCESS));
        }
    }

    /**
     * Keeps the node down by killing each new process, until the kubelet's back-off is long enough for the status to
     * report it.
     */
    @Test
    @Tag(Scenario.LENGTHY)
    void theStatusPromptlyReportsANodeAsDownAndUp() {
        Cluster cluster = Cluster.shared(target);
        String victim = cluster.podNames().getLast();
        try (Slowness slowness = Slowness.watch()) {
            downAndUp(cluster, victim, slowness);
        }
        cluster.awaitSettled();
    }

    private void downAndUp(Cluster cluster, String victim, Slowness slowness) {
        long killed = System.nanoTime();
        assertThat(target.kill9(victim)).isTrue();
        AtomicReference<KvClusterStatus> shown = new AtomicReference<>();
        await(victim + " shown as down")
                .atMost(DOWN_AFTER.plus(OVERLOAD_ALLOWANCE))
                .pollInterval(Duration.ofMillis(20))
                .until(() -> {
                    target.kill9(victim);
                    cluster.status().ifPresent(shown::set);
                    return shown.get().members().stream()
                            .anyMatch(member -> member.name().equals(victim) && !member.live());
                });
        Duration downSeen = Duration.ofNanos(System.nanoTime() - killed);
        // Uses the captured status, because the node may have restarted by now.
        assertThat(shown.get().conditions())
                .extracting(condition -> condition.getType() + "=" + condition.getStatus())
                .contains("Degraded=True", "Available=True");

        await(victim + " serves")
                .atMost(target.patience())
                .pollInterval(Duration.ofMillis(20))
                .until(() ->
                        cluster.nodes().stream().anyMatch(node -> node.name().equals(victim) && node.isReady()));
        long serves = System.nanoTime();
        await(victim + " shown as up")
                .atMost(UP_SEEN.plus(OVERLOAD_ALLOWANCE))
                .pollInterval(Duration.ofMillis(20))
                .until(() -> cluster.member(victim).filter(MemberStatus::live).isPresent());
        Duration upSeen = Duration.ofNanos(System.nanoTime() - serves);
        double slower = slowness.factor();
        Results.of("node-down-and-up", target)
                .with("downSeenAfterMillis", downSeen.toMillis())
                .with("upSeenAfterMillis", upSeen.toMillis())
                .with("slowness", slower)
                .publish();
        Timing.atMost("status reports a killed node as down", downSeen, DOWN_AFTER.plus(times(slower, NOTICED)));
        Timing.atMost("status reports a restarted node as up", upSeen, times(slower, UP_SEEN));
    }

    /**
     * Puts all keys concurrently and asserts that each is acknowledged. A put is retried only if its connection closed.
     *
     * @return the completion time, as {@link System#nanoTime}
     */
    private static Duration putEveryKey(KvClient client) {
        RequestOptions quorum = RequestOptions.DEFAULT
                .at(Level.QUORUM)
                .within(TrafficPlan.steady("").timeout());
        try (ExecutorService all = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<WriteOutcome>> puts = IntStream.range(0, KEY_COUNT)
                    .mapToObj(i -> ByteString.copyFromUtf8("every-key-" + i))
                    .map(key -> all.submit(() -> putUntilAnswered(client, key, quorum)))
                    .toList();
            assertThat(puts).allSatisfy(put -> assertThat(put.get()).isInstanceOf(WriteOutcome.Applied.class));
        }
        return Duration.ofNanos(System.nanoTime());
    }

    private static WriteOutcome putUntilAnswered(KvClient client, ByteString key, RequestOptions options) {
        WriteOutcome outcome = client.put(key, key, options);
        for (int ended = 0; ended < CONNECTIONS && isCutOff(outcome); ended++) {
            outcome = client.put(key, key, options);
        }
        return outcome;
    }

    private static boolean isCutOff(WriteOutcome outcome) {
        return outcome instanceof WriteOutcome.Unknown(String reason, String _)
                && reason.equals(ClientReason.NO_ANSWER.name());
    }

    /** Scales a time limit by the measured slowdown. */
    private static Duration times(double slower, Duration limit) {
        return Duration.ofNanos((long) (slower * limit.toNanos()));
    }
}
