package io.kvcluster.e2e.experiments;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.WriteOutcome;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.MemberStatus;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.Digests;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.result.Machine;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.testbed.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * {@code make sweep}: measures write latency and stale followers for each write quorum, with a single leader and random
 * replication delays.
 */
@Scenario
@Tag("experiment")
final class SweepE2E {
    private static final List<Integer> WRITE_QUORUMS = Stream.of(
                    Settings.text("sweep.copies").orElse("1 2 3 4 5").trim().split("[ ,]+"))
            .map(Integer::valueOf)
            .toList();
    private static final int WRITES = (int) Settings.number("sweep.writes", 100);
    private static final int ROUNDS = 3;
    private static final int WARM_UP_ROUNDS = 20;
    private static final int MEMBERS = (int) Settings.number("sweep.members", 6);
    private static final long DELAY_MILLIS = Settings.number("sweep.delay", 1_000);
    private static final RequestOptions PATIENT = RequestOptions.DEFAULT.within(Duration.ofSeconds(30));

    private final Target target;
    private final Cluster cluster;

    SweepE2E(Target target) {
        this.target = target;
        this.cluster = new Cluster(target, "sweep");
    }

    @Test
    void aLargerWriteQuorumIncreasesLatency() {
        cluster.apply(Spec.of(target)
                .with("mode", "SingleLeader")
                .with("replicas", MEMBERS)
                .with("replicationFactor", MEMBERS)
                .with("partitions", 16)
                .with("quorums", Map.of("write", WRITE_QUORUMS.getFirst()))
                .with("faultInjection", Map.of("replicationDelay", Map.of("min", "0ms", "max", DELAY_MILLIS + "ms"))));
        cluster.awaitSettled();
        List<SweepStep> steps = new ArrayList<>();
        try (KvClient client = cluster.connect()) {
            for (int i = 0; i < WARM_UP_ROUNDS; i++) {
                round(client, "warm-up-" + i, new ConcurrentLinkedQueue<>(), new AtomicInteger(), new AtomicInteger());
            }
            for (int copies : WRITE_QUORUMS) {
                cluster.patchSpec("{\"quorums\": {\"write\": " + copies + "}}");
                cluster.awaitSettled();
                steps.add(measure(client, copies));
            }
        }
        publish(steps);
        assertThat(steps).allSatisfy(step -> assertThat(step.successPercent()).isEqualTo(100));
        if (DELAY_MILLIS >= 100 && WRITE_QUORUMS.size() > 1) {
            assertThat(steps.getLast().percentile(50))
                    .as("the median of %s", steps)
                    .isGreaterThan(steps.getFirst().percentile(50));
        }
        cluster.delete();
    }

    private SweepStep measure(KvClient client, int copies) {
        ConcurrentLinkedQueue<Double> latencies = new ConcurrentLinkedQueue<>();
        AtomicInteger looks = new AtomicInteger();
        AtomicInteger stale = new AtomicInteger();
        for (int round = 0; round < ROUNDS; round++) {
            round(client, "copies-" + copies + "-" + round, latencies, looks, stale);
        }
        Duration equal = new Digests(
                        client, members().stream().map(MemberStatus::storeId).toList())
                .untilEqual(MEMBERS, target.patience());
        return new SweepStep(
                copies, ROUNDS * WRITES, List.copyOf(latencies), looks.get(), stale.get(), equal.toMillis() / 1e3);
    }

    private List<MemberStatus> members() {
        return cluster.status().map(KvClusterStatus::members).orElseThrow();
    }

    /** Sends all writes concurrently, and reads each key from every follower as soon as its write is acknowledged. */
    private void round(
            KvClient client,
            String name,
            ConcurrentLinkedQueue<Double> latencies,
            AtomicInteger looks,
            AtomicInteger stale) {
        String leader = cluster.awaitLeader();
        List<String> followers = members().stream()
                .filter(member -> !member.name().equals(leader))
                .map(MemberStatus::storeId)
                .toList();
        List<CompletableFuture<Void>> all = new ArrayList<>();
        for (int i = 0; i < WRITES; i++) {
            ByteString key = ByteString.copyFromUtf8(name + "-" + i);
            long began = System.nanoTime();
            all.add(client.putAsync(key, ByteString.copyFromUtf8("value"), PATIENT)
                    .thenCompose(outcome -> {
                        if (!(outcome instanceof WriteOutcome.Applied)) {
                            return CompletableFuture.completedFuture(null);
                        }
                        latencies.add((System.nanoTime() - began) / 1e6);
                        return CompletableFuture.allOf(followers.stream()
                                .map(store -> client.getFromAsync(store, key, PATIENT.at(Level.LOCAL))
                                        .thenAccept(look -> {
                                            looks.incrementAndGet();
                                            stale.addAndGet(look instanceof GetOutcome.Found ? 0 : 1);
                                        }))
                                .toArray(CompletableFuture[]::new));
                    }));
        }
        all.forEach(CompletableFuture::join);
    }

    private static void publish(List<SweepStep> steps) {
        String setting = MEMBERS + " members run on one machine (" + Machine.describe()
                + "). Each write quorum is measured in " + ROUNDS + " rounds of " + WRITES
                + " concurrent writes. Replication to each follower is delayed by a random 0 to " + DELAY_MILLIS
                + " ms.";
        String command = "make sweep"
                + Settings.text("sweep.copies")
                        .filter(copies -> !copies.equals("1 2 3 4 5"))
                        .map(copies -> " COPIES=\"" + copies + "\"")
                        .orElse("")
                + (WRITES == 100 ? "" : " WRITES=" + WRITES) + (DELAY_MILLIS == 1_000 ? "" : " DELAY=" + DELAY_MILLIS);
        SweepReport report = new SweepReport(setting, command, steps);
        ResultFolder folder = new ResultFolder();
        folder.write("sweep.md", report.markdown());
        folder.write("sweep-latency.svg", report.latencyPlot());
        folder.write("sweep-stale.svg", report.stalePlot());
        folder.write("sweep.html", report.html());
    }
}
