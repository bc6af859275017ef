package io.kvcluster.local;

import io.kvcluster.security.Token;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Measures the operator's steady-state cost per minute: CPU time, API requests and reconciliations, plus resident
 * memory. The operator runs in a separate process with the JVM settings of its image. The API server and the fake nodes
 * run in this process.
 *
 * <p>Arguments: plot path without extension, measured seconds per cluster count, warm-up seconds, cluster counts.
 */
final class OperatorCost {
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration QUIET_PERIOD = Duration.ofSeconds(5);

    private final FakeFleet fleet;
    private final Process operator;
    private final URI metrics;
    private final HttpClient http = HttpClient.newHttpClient();

    /** @param cpuMillis CPU time of the operator process */
    record Sample(
            int clusters,
            double seconds,
            double cpuMillis,
            Map<String, Long> requests,
            double reconciliations,
            double meanReconcileMillis,
            long residentBytes) {
        double perMinute(double figure) {
            return figure * 60 / seconds;
        }

        double cpuMillisPerMinute() {
            return perMinute(cpuMillis);
        }

        double requestsPerMinute() {
            return perMinute(
                    requests.values().stream().mapToLong(Long::longValue).sum());
        }
    }

    private OperatorCost(FakeFleet fleet, Process operator, int port) {
        this.fleet = fleet;
        this.operator = operator;
        this.metrics = URI.create("http://127.0.0.1:" + port + "/metrics");
    }

    public static void main(String[] arguments) throws Exception {
        Path plot = Path.of(arguments[0]);
        int seconds = Integer.parseInt(arguments[1]);
        int warmUp = Integer.parseInt(arguments[2]);
        List<Integer> counts =
                Stream.of(arguments).skip(3).map(Integer::valueOf).sorted().toList();
        Path folder = Files.createTempDirectory("operator-cost");
        try (FakeFleet fleet = new FakeFleet(folder, counts.getLast())) {
            int port = freePort();
            Process operator = start(fleet, folder, port);
            try {
                new OperatorCost(fleet, operator, port).measure(counts, seconds, warmUp, plot);
            } finally {
                operator.destroy();
                operator.waitFor();
            }
        } finally {
            delete(folder);
        }
    }

    private static int freePort() throws IOException {
        try (ServerSocket any = new ServerSocket(0)) {
            return any.getLocalPort();
        }
    }

    /** Starts the operator with the flags that docker/operator-entrypoint.sh uses in a 384 MiB container. */
    private static Process start(FakeFleet fleet, Path folder, int port) throws IOException {
        Path kubeconfig = folder.resolve("kubeconfig");
        Kubeconfig.write(kubeconfig, fleet.url(), Token.generate());
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx192m",
                "-XX:+UseSerialGC",
                "-XX:+ExitOnOutOfMemoryError",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-cp",
                System.getProperty("java.class.path"),
                "io.kvcluster.operator.OperatorMain");
        builder.environment()
                .putAll(Map.of(
                        "KUBECONFIG",
                        kubeconfig.toString(),
                        "KV_NODE_IMAGE",
                        "node:1",
                        "KV_DEFAULT_CLIENT_AUTH",
                        "Disabled", // The fake nodes have no TLS.
                        "KV_DEFAULT_PEER_TLS",
                        "Disabled",
                        "KV_LEADER_ELECTION",
                        "false", // Lease renewals are excluded from the measurement.
                        "KV_HTTP_ADDRESS",
                        "127.0.0.1",
                        "KV_HTTP_PORT",
                        String.valueOf(port)));
        return builder.redirectErrorStream(true)
                .redirectOutput(
                        Path.of(System.getProperty("operator.log", "/dev/null")).toFile())
                .start();
    }

    private void measure(List<Integer> counts, int seconds, int warmUp, Path plot) throws Exception {
        List<Sample> samples = new ArrayList<>();
        int created = 0;
        for (int count : counts) {
            long begun = System.nanoTime();
            fleet.create(created, count);
            await(() -> fleet.inPhase("Ready") == count, count + " clusters are ready");
            System.out.printf(Locale.ROOT, "%d clusters are ready after %.1f s%n", count, secondsSince(begun));
            awaitNoWrites();
            if (created == 0) {
                Thread.sleep(Duration.ofSeconds(warmUp));
            }
            created = count;
            Sample sample = sample(count, seconds);
            System.out.println(CostReport.row(sample));
            samples.add(sample);
        }
        System.out.println();
        System.out.println(CostReport.setup(counts, seconds, warmUp));
        System.out.print(CostReport.table(samples));
        CostReport.plot(samples, plot);
    }

    /** Waits until the API server receives no more writes. */
    private void awaitNoWrites() throws InterruptedException {
        long before;
        do {
            before = fleet.writes();
            Thread.sleep(QUIET_PERIOD);
        } while (fleet.writes() != before);
    }

    private Sample sample(int clusters, int seconds) throws Exception {
        Map<String, Long> before = fleet.requests();
        double reconcileCountBefore = metric("kvcluster_operator_reconcile_duration_seconds_count");
        double reconcileSecondsBefore = metric("kvcluster_operator_reconcile_duration_seconds_sum");
        long cpu = cpuMillis();
        long begun = System.nanoTime();
        Thread.sleep(Duration.ofSeconds(seconds));
        long used = cpuMillis() - cpu;
        double took = secondsSince(begun);
        Map<String, Long> requests = fleet.requests();
        requests.replaceAll((what, count) -> count - before.getOrDefault(what, 0L));
        double reconciliations = metric("kvcluster_operator_reconcile_duration_seconds_count") - reconcileCountBefore;
        double reconcileSeconds = metric("kvcluster_operator_reconcile_duration_seconds_sum") - reconcileSecondsBefore;
        return new Sample(
                clusters,
                took,
                used,
                requests,
                reconciliations,
                reconciliations == 0 ? 0 : 1000 * reconcileSeconds / reconciliations,
                residentBytes());
    }

    private long cpuMillis() {
        return operator.toHandle().info().totalCpuDuration().orElseThrow().toMillis();
    }

    private long residentBytes() throws IOException {
        for (String line : Files.readAllLines(Path.of("/proc", String.valueOf(operator.pid()), "status"))) {
            if (line.startsWith("VmRSS:")) {
                return 1024 * Long.parseLong(line.replaceAll("[^0-9]", ""));
            }
        }
        throw new IOException("VmRSS is missing from /proc/" + operator.pid() + "/status");
    }

    private double metric(String name) throws Exception {
        return http.send(HttpRequest.newBuilder(metrics).build(), HttpResponse.BodyHandlers.ofString())
                .body()
                .lines()
                .filter(line -> line.startsWith(name + "{"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    private void await(BooleanSupplier holds, String what) throws InterruptedException {
        long begun = System.nanoTime();
        while (!holds.getAsBoolean()) {
            if (!operator.isAlive() || secondsSince(begun) > READY_TIMEOUT.toSeconds()) {
                throw new IllegalStateException("stopped waiting until " + what
                        + (operator.isAlive() ? "" : ": the operator exited with code " + operator.exitValue()));
            }
            Thread.sleep(100);
        }
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }

    private static void delete(Path folder) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path each : all.sorted(java.util.Comparator.reverseOrder()).toList()) {
                Files.delete(each);
            }
        }
    }
}
