package io.kvcluster.e2e.security;

import static org.awaitility.Awaitility.await;

import io.kvcluster.e2e.bench.BenchNodes;
import io.kvcluster.e2e.bench.BenchReport;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.testbed.Target;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Measures the time from the start of a node's process until it is ready. */
final class StartBench {
    private static final int ROUNDS = 7;
    private static final double MAX_INCREASE_PERCENT = 20;
    /** The index of starttime in /proc/PID/stat, counted from the field after the command name. */
    private static final int START_TIME_FIELD = 19;

    private static final long MILLIS_PER_TICK = 10;

    private StartBench() {}

    static void run(Cluster plain, Cluster tls, BenchReport report) throws IOException {
        List<Long> without = new ArrayList<>();
        List<Long> with = new ArrayList<>();
        for (int i = 0; i < ROUNDS; i++) {
            without.add(restart(plain));
            with.add(restart(tls));
        }
        double increase = 100.0 * BenchReport.median(with) / BenchReport.median(without) - 100;
        report.line(
                "| without the volume, ms (rounds) | with the volume, ms (rounds) | increase | target |%n|---|---|---|---|");
        report.line(
                "| %d %s | %d %s | %.0f%% | at most %.0f%%, %s |",
                BenchReport.median(without),
                without,
                BenchReport.median(with),
                with,
                increase,
                MAX_INCREASE_PERCENT,
                BenchReport.verdict(increase <= MAX_INCREASE_PERCENT));
    }

    private static long restart(Cluster cluster) throws IOException {
        Target target = cluster.target();
        BenchNodes.awaitIdle(cluster);
        List<ProcessHandle> before = BenchNodes.processes(cluster);
        String pod = cluster.podNames().getFirst();
        target.client().pods().inNamespace(target.namespace()).withName(pod).delete();
        ProcessHandle process = await("a new process")
                .atMost(target.patience())
                .pollInterval(Cluster.POLL)
                .until(
                        () -> BenchNodes.processes(cluster).stream()
                                .filter(running -> !before.contains(running))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
        NodeClient node = await("an address")
                .atMost(target.patience())
                .pollInterval(Cluster.POLL)
                .ignoreException(IllegalStateException.class)
                .until(() -> cluster.node(pod).plaintext(), _ -> true);
        await(pod + " is ready")
                .atMost(target.patience())
                .pollInterval(Duration.ofMillis(20))
                .until(node::isReady);
        long millis = ageMillis(process);
        cluster.awaitSettled();
        return millis;
    }

    /** {@link ProcessHandle.Info#startInstant} is off by up to a second, because the boot time is rounded. */
    private static long ageMillis(ProcessHandle process) throws IOException {
        double uptimeSeconds =
                Double.parseDouble(Files.readString(Path.of("/proc/uptime")).split(" ", -1)[0]);
        String stat = Files.readString(Path.of("/proc", Long.toString(process.pid()), "stat"));
        long ticks = Long.parseLong(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[START_TIME_FIELD]);
        return Math.round(uptimeSeconds * 1_000) - ticks * MILLIS_PER_TICK;
    }
}
