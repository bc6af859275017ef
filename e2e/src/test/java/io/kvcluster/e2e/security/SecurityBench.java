package io.kvcluster.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.client.Level;
import io.kvcluster.crd.SecurityState.PeerTlsStage;
import io.kvcluster.e2e.backup.Backups;
import io.kvcluster.e2e.backup.Bucket;
import io.kvcluster.e2e.bench.BenchLoad;
import io.kvcluster.e2e.bench.BenchNodes;
import io.kvcluster.e2e.bench.BenchReport;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.security.Credentials;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares a protected cluster with one that has no TLS. See docs/results/costs.md. */
@Scenario
final class SecurityBench {
    private static final List<String> PARTS = List.of("start", "throughput", "reconnects", "backup");
    private static final String THROUGHPUT_HEADER =
            "%n| level | plaintext, op/s (range) | protected, op/s (range) | ratio | target | plaintext, µs of CPU time per operation (range) | protected, µs (range) |%n|---|---|---|---|---|---|---|";
    private static final int ROUNDS = 15;
    private static final int RECONNECT_ROUNDS = 9;
    private static final double MIN_RATIO = 0.85;
    private static final double MIN_RATIO_WITH_BACKUP = 0.8;
    private static final int KEYS = 10_000;
    private static final int READ_PERCENT = 50;
    private static final int RECONNECTING_CLIENTS = 500;

    private final Duration warmUp = Duration.ofSeconds(BenchReport.setting("warm", "WARM", 60, 1));
    private final Duration round = Duration.ofSeconds(BenchReport.setting("round", "ROUND", 3, 1));
    private final Target target;
    private final Cluster plain;
    private final Cluster tls;
    private final User user = User.of("orders", "order/");

    SecurityBench(Target target) {
        this.target = target;
        this.plain = new Cluster(target, "plain");
        this.tls = new Cluster(target, "tls");
    }

    @Test
    void measure(@TempDir Path directory) throws IOException {
        List<String> parts = Settings.text("bench.parts")
                .map(text -> List.of(text.strip().split(" +")))
                .orElse(PARTS.subList(0, 3));
        assertThat(parts).as("BENCH").isSubsetOf(PARTS);
        assertThat(!parts.contains("backup") || parts.size() == 1)
                .as("the part backup runs alone, because the other parts leave Raft-owned keys")
                .isTrue();
        plain.apply(BenchNodes.spec(plain.name()).with("security", Map.of("peerTls", "Disabled")));
        Spec secure = BenchNodes.spec(tls.name()).requiringAuthentication(List.of(user.rule()));
        tls.apply(secure);
        new SecuredCluster(plain).awaitStage(PeerTlsStage.OFF);
        new SecuredCluster(tls).awaitStage(PeerTlsStage.STRICT);
        Credentials credentials = new SecuredCluster(tls).credentials(user.token());

        BenchReport report = new BenchReport("security");
        if (parts.contains("start")) {
            StartBench.run(plain, tls, report);
        }
        if (parts.contains("throughput")) {
            report.line(THROUGHPUT_HEADER);
            // In this order, because Raft keeps the keys that it has taken over.
            for (Level level : List.of(Level.QUORUM, Level.STRONG)) {
                compareThroughput(level, credentials, MIN_RATIO, report);
            }
        }
        if (parts.contains("reconnects")) {
            countElections(credentials, report);
        }
        if (parts.contains("backup")) {
            try (Bucket bucket = new Bucket(target, directory)) {
                tls.apply(secure.with("backup", bucket.location()));
                Backups.awaitRecoverable(tls);
                report.line(THROUGHPUT_HEADER);
                compareThroughput(Level.QUORUM, credentials, MIN_RATIO_WITH_BACKUP, report);
                tls.awaitStatus("recoverable after the load", _ -> tls.has("Recoverable", "True"));
            }
        }
        plain.delete();
        tls.delete();
    }

    private record Round(long perSecond, long cpuMicros) {}

    private void compareThroughput(Level level, Credentials credentials, double minRatio, BenchReport report)
            throws IOException {
        List<Round> without = new ArrayList<>();
        List<Round> with = new ArrayList<>();
        try (BenchLoad plainLoad = BenchLoad.full(plain.connect(), level, KEYS);
                BenchLoad tlsLoad = BenchLoad.full(tls.connect(credentials), level, KEYS)) {
            run(plain, plainLoad, warmUp);
            run(tls, tlsLoad, warmUp);
            for (int i = 0; i < ROUNDS; i++) {
                without.add(run(plain, plainLoad, round));
                with.add(run(tls, tlsLoad, round));
            }
        }
        // The machine's speed varies less between adjacent rounds than over the whole run.
        double ratio = BenchReport.median(IntStream.range(0, ROUNDS)
                        .mapToObj(i ->
                                100 * with.get(i).perSecond() / without.get(i).perSecond())
                        .toList())
                / 100.0;
        report.line(
                "| %s | %s | %s | %.2f | %.2f, %s | %s | %s |",
                level.label(),
                cell(without, Round::perSecond),
                cell(with, Round::perSecond),
                ratio,
                minRatio,
                BenchReport.verdict(ratio >= minRatio),
                cell(without, Round::cpuMicros),
                cell(with, Round::cpuMicros));
    }

    private static Round run(Cluster cluster, BenchLoad load, Duration duration) {
        Duration before = BenchNodes.cpuTime(cluster);
        double perSecond = load.run(duration, READ_PERCENT).perSecond();
        Duration used = BenchNodes.cpuTime(cluster).minus(before);
        BenchNodes.awaitIdle(cluster);
        return new Round(Math.round(perSecond), Math.round(used.toNanos() / 1e3 / (perSecond * duration.toSeconds())));
    }

    private static long median(List<Round> rounds, Function<Round, Long> value) {
        return BenchReport.median(rounds.stream().map(value).toList());
    }

    private static String cell(List<Round> rounds, Function<Round, Long> value) {
        LongSummaryStatistics range = rounds.stream().mapToLong(value::apply).summaryStatistics();
        return median(rounds, value) + " (" + range.getMin() + " to " + range.getMax() + ")";
    }

    private void countElections(Credentials credentials, BenchReport report) throws IOException {
        SecuredCluster secured = new SecuredCluster(tls);
        try (BenchLoad load = BenchLoad.full(tls.connect(credentials), Level.STRONG, KEYS)) {
            load.run(warmUp.dividedBy(2), READ_PERCENT);
            double quiet = load.run(round, READ_PERCENT).perSecond();
            long before = secured.elections();
            assertThat(before).as("the elections of the first leaders").isPositive();
            Duration duration = round.multipliedBy(RECONNECT_ROUNDS);
            ReconnectingClients clients =
                    new ReconnectingClients(tls.seeds(), () -> credentials, user.prefix(), RECONNECTING_CLIENTS);
            double disturbed;
            try (clients) {
                disturbed = load.run(duration, READ_PERCENT).perSecond();
            }
            long elections = secured.elections() - before;
            report.line(
                    "%n| clients | seconds | connections served | connections failed | strong op/s before | strong op/s meanwhile | elections | target |%n|---|---|---|---|---|---|---|---|");
            report.line(
                    "| %d | %d | %d | %s | %.0f | %.0f | %d | 0, %s |",
                    RECONNECTING_CLIENTS,
                    duration.toSeconds(),
                    clients.served(),
                    clients.failures(),
                    quiet,
                    disturbed,
                    elections,
                    BenchReport.verdict(elections == 0));
            assertThat(clients.served())
                    .as("connections for a meaningful run")
                    .isGreaterThanOrEqualTo(RECONNECTING_CLIENTS);
        }
    }
}
