package io.kvcluster.client.cli.bench;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.KvClientConfig;
import io.kvcluster.client.Level;
import io.kvcluster.client.bench.Bench;
import io.kvcluster.client.bench.BenchPlan;
import io.kvcluster.client.bench.KeyDistribution;
import io.kvcluster.client.bench.Pace;
import io.kvcluster.client.bench.ServerMetrics;
import io.kvcluster.client.bench.Sweep;
import io.kvcluster.client.cli.common.ConnectionOptions;
import io.kvcluster.client.cli.common.ExitCode;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.client.cli.common.ProgressLine;
import io.kvcluster.client.cli.common.ReplicationOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "bench",
        mixinStandardHelpOptions = true,
        description = {
            "Measure throughput and latency.",
            "By default, a fixed number of operations is in flight (closed loop, --concurrency). With --rate, operations start at a fixed rate (open loop), and latency is measured from their scheduled start.",
            "Options that accept a comma-separated list run one benchmark per combination of values (a sweep, at most 64 runs).",
            "The benchmark overwrites the keys bench/0, bench/1 and so on. Results with less than 30s of warm-up are unreliable."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class BenchCommand implements Callable<Integer> {
    @Mixin
    private ConnectionOptions connection;

    @Mixin
    private Output output;

    @Spec
    private CommandSpec spec;

    @Option(
            names = {"-c", "--consistency"},
            paramLabel = "LEVEL,…",
            split = ",",
            defaultValue = "quorum",
            description =
                    "Consistency levels: default, local, one, eventual, quorum, all or strong. Default: ${DEFAULT-VALUE}.")
    private List<Level> levels;

    @Mixin
    private ReplicationOption replication;

    @Option(
            names = "--concurrency",
            split = ",",
            paramLabel = "N,…",
            defaultValue = "50",
            description = "Number of operations in flight, 1 to 10000. Default: ${DEFAULT-VALUE}.")
    private List<Integer> concurrency;

    @Option(
            names = "--rate",
            split = ",",
            paramLabel = "N,…",
            description =
                    "Start this many operations per second (0.1 to 1000000), regardless of response times. Overrides --concurrency.")
    private @Nullable List<Double> rates;

    @Option(
            names = "--reads",
            split = ",",
            paramLabel = "PERCENT,…",
            defaultValue = "50",
            description = "Percentage of operations that are reads; the rest are puts. Default: ${DEFAULT-VALUE}.")
    private List<Integer> reads;

    @Option(
            names = "--distribution",
            defaultValue = "uniform",
            description = "Key distribution: uniform or zipfian. Default: ${DEFAULT-VALUE}.",
            paramLabel = "NAME")
    private KeyDistribution distribution;

    @Option(
            names = "--keys",
            defaultValue = "10000",
            description = "Number of distinct keys, 1 to 10000000. Default: ${DEFAULT-VALUE}.",
            paramLabel = "N")
    private int keys;

    @Option(
            names = "--value-size",
            defaultValue = "1024",
            paramLabel = "BYTES",
            description = "Size of each value in bytes, 0 to 1048576. Default: ${DEFAULT-VALUE}.")
    private int valueSize;

    @Option(
            names = "--load",
            negatable = true,
            defaultValue = "true",
            fallbackValue = "true",
            description = "Write every key once before the warm-up. Default: enabled.")
    private boolean load;

    @Option(
            names = "--warm-up",
            defaultValue = "30s",
            paramLabel = "TIME",
            description = "Time under load before measuring starts, at most 1h. Default: ${DEFAULT-VALUE}.")
    private Duration warmUp;

    @Option(
            names = "--duration",
            defaultValue = "30s",
            paramLabel = "TIME",
            description = "Measurement time per run, 100ms to 24h. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Option(
            names = "--settle",
            defaultValue = "5s",
            paramLabel = "TIME",
            description = "Warm-up time for the second and later runs of a sweep. Default: ${DEFAULT-VALUE}.")
    private Duration settle;

    @Option(
            names = "--channels",
            defaultValue = "1",
            description = "Number of connections per node, 1 to 16. Default: ${DEFAULT-VALUE}.",
            paramLabel = "N")
    private int channels;

    @Option(
            names = "--threads",
            description = "Number of network threads, 1 to 64. Default: 2 with more than two CPUs, otherwise 1.",
            paramLabel = "N")
    private @Nullable Integer threads;

    @Option(
            names = "--seed",
            defaultValue = "1",
            description = "Random seed for the choice of operations, keys and values. Default: ${DEFAULT-VALUE}.",
            paramLabel = "N")
    private long seed;

    @Option(
            names = "--servers",
            arity = "0..1",
            fallbackValue = "auto",
            paramLabel = "HOST:PORT,…",
            description =
                    "Report the nodes' CPU time per operation and memory usage, scraped from /metrics at these addresses. Without a value, use port 8080 of every node. Default: disabled.")
    private @Nullable String servers;

    @Option(names = "--result", paramLabel = "FILE", description = "Write the results to FILE as JSON.")
    private @Nullable Path resultFile;

    @Option(
            names = "--report",
            paramLabel = "FILE",
            description = "Write tables and plots to FILE as a self-contained HTML page.")
    private @Nullable Path reportFile;

    @Option(names = "--plots", paramLabel = "FOLDER", description = "Write each plot to FOLDER as an SVG file.")
    private @Nullable Path plotsFolder;

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<BenchPlan> plans = plans();
        BenchPlan.check("channels", channels, 1, KvClientConfig.MOST_CHANNELS_PER_NODE);
        KvClientConfig config = connection.config();
        int networkThreads = threads == null ? config.networkThreads() : threads;
        BenchPlan.check("threads", networkThreads, 1, KvClientConfig.MOST_NETWORK_THREADS);
        try (KvClient client = KvClient.connect(config.withChannelsPerNode(channels)
                .withNetworkThreads(networkThreads)
                .withMaxInFlight(2 * Pace.MAX_IN_FLIGHT))) {
            connection.requireRing(client);
            // From outside the pod network, the members never connect.
            var _ = client.awaitConnected(Collections.min(List.of(connection.timeout(), Duration.ofSeconds(5))));
            connection.warnAboutUnknownForwards(client);
            ServerMetrics.of(servers, client).check();
            Instant started = Instant.now();
            List<BenchRun> runs = new ArrayList<>();
            for (BenchPlan plan : plans) {
                runs.add(run(client, plan, runs.size(), plans.size()));
            }
            report(runs, started);
            return runs.stream().allMatch(run -> run.result().operations() > 0) ? ExitCode.OK : ExitCode.FAILED;
        }
    }

    private List<BenchPlan> plans() {
        List<Double> requestedRates = rates;
        List<Pace> paces = requestedRates == null
                ? concurrency.stream().<Pace>map(Pace.Closed::new).toList()
                : requestedRates.stream().<Pace>map(Pace.Open::new).toList();
        BenchPlan base = new BenchPlan(
                replication.applyTo(connection.options(levels.getFirst())),
                paces.getFirst(),
                reads.getFirst(),
                distribution,
                keys,
                valueSize,
                load,
                warmUp,
                duration,
                seed);
        return new Sweep(levels, reads, paces, settle).plans(base);
    }

    private BenchRun run(KvClient client, BenchPlan plan, int index, int steps) throws InterruptedException {
        ServerMetrics figures = ServerMetrics.of(servers, client);
        Bench bench = new Bench(client, plan);
        String title = steps == 1 ? "" : (index + 1) + "/" + steps + " " + BenchRun.title(plan) + ": ";
        BenchProgress progress = new BenchProgress(bench, plan, title);
        try (ProgressLine _ = ProgressLine.start(output.err(), progress::line)) {
            return new BenchRun(plan, bench.run(figures::measuring), figures);
        }
    }

    private void report(List<BenchRun> runs, Instant started) throws IOException {
        ObjectNode json = BenchJson.of(runs, started, connection.serversText());
        write(resultFile, Output.JSON.writeValueAsString(json) + "\n");
        String command = "kv "
                + String.join(" ", spec.root().commandLine().getParseResult().originalArgs());
        write(reportFile, new BenchHtml(runs, started, command, json).page());
        Path folder = plotsFolder;
        if (folder != null) {
            Files.createDirectories(folder);
            for (BenchPlots.Plot plot : BenchPlots.of(runs)) {
                Files.writeString(folder.resolve(plot.name() + ".svg"), plot.svg());
            }
        }
        output.result(json, out -> BenchReport.print(runs, out));
        BenchReport.hints(runs, resultFile, reportFile).forEach(output::hint);
    }

    private static void write(@Nullable Path file, String text) throws IOException {
        if (file != null) {
            Files.writeString(file, text);
        }
    }
}
