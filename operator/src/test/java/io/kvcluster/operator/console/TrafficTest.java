package io.kvcluster.operator.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TrafficTest {
    private final ConsoleFixture console =
            new ConsoleFixture("{replicas: 3, backup: {volume: {claimName: backups}}}").publishObservation();

    @BeforeEach
    void takeTheFirstReadings() {
        console.metrics("demo-0").serve(5000, "put", "unknown", 900);
        assertThat(traffic().get("samples")).isEmpty();
        assertThat(next().has("recent")).as("one reading gives no rate").isFalse();
    }

    @AfterEach
    void stop() {
        console.close();
    }

    private JsonNode traffic() {
        return console.json("/clusters/ns/demo/traffic");
    }

    private JsonNode next() {
        console.sample();
        return traffic();
    }

    private static List<Double> last(JsonNode traffic, String... fields) {
        JsonNode sample = traffic.get("samples").get(traffic.get("samples").size() - 1);
        return Stream.of(fields).map(field -> sample.get(field).doubleValue()).toList();
    }

    @Test
    void sumsTheNodesAndCountsOnlyRealErrors() {
        console.metrics("demo-0").serve(50, "get", "ok", 0.7).serve(10, "get", "not_found", 0.7);
        console.metrics("demo-1").serve(30, "put", "ok", 4).serve(7, "txn", "condition_failed", 4);
        console.metrics("demo-2").serve(1, "delete", "not_applied", 4).serve(2, "put", "unknown", 5000);
        console.metrics("demo-2").overloads.labelValues("grpc").inc(4);
        console.metrics("demo-2").overloads.labelValues("peer").inc(100);
        console.metrics("demo-2").denials.labelValues("true", "FORBIDDEN").inc(5);
        console.metrics("demo-2").denials.labelValues("false", "FORBIDDEN").inc(100);

        JsonNode traffic = next();
        assertThat(last(traffic, "seconds", "reads", "writes", "failed", "overloaded", "denied"))
                .containsExactly(2.0, 60.0, 40.0, 3.0, 4.0, 5.0);
        assertThat(last(traffic, "medianMillis", "p99Millis")).containsExactly(0.917, 1000.0);
        assertThat(traffic.at("/requestsPerSecond/demo-0").doubleValue()).isEqualTo(30);
    }

    @Test
    void anIdleClusterHasNoLatencyOnceItsRequestsAreNotRecent() {
        console.metrics("demo-0").serve(1, "get", "ok", 1);
        for (int i = 0; i < 5; i++) {
            assertThat(next().at("/recent/reads").intValue()).isEqualTo(1);
        }
        JsonNode recent = next().get("recent");
        assertThat(recent.get("reads").intValue()).isZero();
        assertThat(recent.has("p99Millis")).isFalse();
    }

    @Test
    void aRestartedNodeIsLeftOutOnceEvenIfItsCountersAreHigher() {
        console.restartMetrics("demo-0");
        console.restartMetrics("demo-1").serve(9000, "get", "ok", 1);
        assertThat(last(next(), "nodes", "nodesMeasured", "reads", "writes")).containsExactly(3.0, 1.0, 0.0, 0.0);
        console.metrics("demo-1").serve(8, "get", "ok", 1);
        assertThat(last(next(), "nodesMeasured", "reads")).containsExactly(3.0, 8.0);
    }

    @Test
    void aMissedReadingIsNeitherAZeroNorAPeak() {
        List<String> pods = console.world.expectedPods();
        pods.forEach(pod -> console.metrics(pod).serve(100, "get", "ok", 1).responds = false);
        assertThat(next().has("recent")).isFalse();
        pods.forEach(pod -> console.metrics(pod).responds = true);
        assertThat(last(next(), "nodesMeasured", "reads")).containsExactly(0.0, 0.0);

        console.world.podGone("demo-2");
        console.publishObservation();
        assertThat(last(next(), "nodes", "nodesMeasured")).containsExactly(3.0, 2.0);
    }

    @Test
    void theHistoryIsBoundedAndSamplingEndsWithoutViewers() {
        for (int i = 0; i < TrafficHistory.MAX_INTERVALS + 5; i++) {
            console.sample();
        }
        assertThat(traffic().get("samples")).hasSize(TrafficHistory.MAX_INTERVALS);

        console.now = console.now.plus(TrafficMonitor.LINGER);
        int reads = console.metricsReads.get();
        console.sample();
        assertThat(console.metricsReads).hasValue(reads);
        assertThat(traffic().get("samples")).isEmpty();
    }

    @Test
    void aRecreatedClusterStartsWithoutHistory() {
        assertThat(next().get("samples")).hasSize(1);
        console.world.cluster().getMetadata().setUid("another");
        assertThat(next().get("samples")).isEmpty();
    }

    @Test
    void theRecoveryPointDoesNotDependOnTheNodesMetrics() {
        assertThat(traffic().has("newestRecoveryPoint")).isFalse();
        Instant point = console.now.minusSeconds(9);
        console.recoveryPoint = Optional.of(point);
        console.metrics("demo-0").responds = false;
        assertThat(next().get("newestRecoveryPoint").textValue()).isEqualTo(point.toString());
    }
}
