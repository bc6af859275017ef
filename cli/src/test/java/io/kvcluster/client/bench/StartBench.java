package io.kvcluster.client.bench;

import io.kvcluster.client.Address;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.KvClientConfig;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * The driver of {@code bench/start}. Starts fresh clusters one after another and puts each under full load as
 * soon as it is ready. One process generates all load, so only the servers are cold. The first cluster warms up this
 * process and is not counted.
 *
 * <p>Arguments: the number of rounds, the seconds of load per cluster, the operation count that stops a run early (0
 * for no limit), the comma-separated node addresses, and for each candidate its name and the program that starts its
 * nodes. That program prints "ready" and the nodes' process IDs, and stops the nodes when its standard input closes.
 */
final class StartBench {
    private static final int DRIVER_WARM_UP_SECONDS = 20;
    private static final int CALLERS = 50;
    private static final int INTERVAL_SECONDS = 10;
    private static final int FIRST_INTERVALS = 6;
    private static final int WARM_INTERVALS = 3;
    private static final long POLL_MILLIS = 100;
    private static final int TICKS_PER_SECOND = 100;

    private final Address[] nodes;
    private final int maxSeconds;
    private final long maxOperations;

    private StartBench(Address[] nodes, int maxSeconds, long maxOperations) {
        this.nodes = nodes;
        this.maxSeconds = maxSeconds;
        this.maxOperations = maxOperations;
    }

    public static void main(String... args) throws Exception {
        Address[] nodes = Arrays.stream(args[3].split(","))
                .map(text -> Address.parse(text, KvClientConfig.DEFAULT_PORT))
                .toArray(Address[]::new);
        List<String> candidates = List.of(args).subList(4, args.length);
        new StartBench(nodes, DRIVER_WARM_UP_SECONDS, 0).measure("not counted: warms the driver up", candidates.get(1));
        StartBench bench = new StartBench(nodes, Integer.parseInt(args[1]), Long.parseLong(args[2]));
        for (int round = 0; round < Integer.parseInt(args[0]); round++) {
            for (int i = 0; i < candidates.size(); i += 2) {
                bench.measure(candidates.get(i), candidates.get(i + 1));
            }
        }
        System.exit(0);
    }

    private void measure(String name, String program) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        Process cluster = new ProcessBuilder(program)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader said =
                new BufferedReader(new InputStreamReader(cluster.getInputStream(), StandardCharsets.UTF_8))) {
            String line = said.readLine();
            if (line == null || !line.startsWith("ready ")) {
                throw new IOException(program + " said: " + line);
            }
            List<NodeCpu> processes = Arrays.stream(
                            line.substring("ready ".length()).split(","))
                    .map(pid -> NodeCpu.of(Long.parseLong(pid)))
                    .toList();
            System.out.printf(Locale.ROOT, "== %s: ready after %.1f s%n", name, (System.nanoTime() - begin) / 1e9);
            load(processes);
        } finally {
            cluster.getOutputStream().close();
            cluster.waitFor();
        }
    }

    private void load(List<NodeCpu> processes) throws InterruptedException {
        BenchPlan plan = new BenchPlan(
                RequestOptions.DEFAULT.at(Level.QUORUM).within(Duration.ofSeconds(5)),
                new Pace.Closed(CALLERS),
                50,
                KeyDistribution.ZIPFIAN,
                20_000,
                1024,
                false,
                Duration.ZERO,
                Duration.ofSeconds(maxSeconds),
                1);
        try (KvClient client = KvClient.connect(KvClientConfig.of(nodes))) {
            OperationMix operations = new OperationMix(client, plan);
            Load load = Load.of(plan.pace(), operations, plan.seed());
            List<Long> done = new ArrayList<>(List.of(0L));
            long begin = System.nanoTime();
            load.start();
            for (long answered = 0; done.size() <= maxSeconds / INTERVAL_SECONDS; ) {
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
                answered = operations.reads().succeeded() + operations.puts().succeeded();
                double seconds = (System.nanoTime() - begin) / 1e9;
                boolean enough = maxOperations > 0 && answered >= maxOperations;
                if (enough || seconds >= done.size() * INTERVAL_SECONDS) {
                    done.add(answered);
                    print(seconds, done, processes);
                }
                if (enough) {
                    break;
                }
            }
            load.stop();
            summarize(done);
        }
    }

    private static void print(double seconds, List<Long> done, List<NodeCpu> processes) {
        System.out.printf(
                Locale.ROOT,
                "%5.0f s: %,7d operations, %,9d in all; CPU of the nodes %.1f s, of it C2 %.1f s, C1 %.1f s%n",
                seconds,
                done.getLast() - done.get(done.size() - 2),
                done.getLast(),
                processes.stream().mapToDouble(NodeCpu::seconds).sum(),
                processes.stream()
                        .mapToDouble(node -> node.seconds("C2 Compiler"))
                        .sum(),
                processes.stream()
                        .mapToDouble(node -> node.seconds("C1 Compiler"))
                        .sum());
    }

    /** Compares initial and warm throughput. Prints nothing if the run is too short to cover both periods. */
    private static void summarize(List<Long> done) {
        int last = done.size() - 1;
        if (last < FIRST_INTERVALS + WARM_INTERVALS) {
            return;
        }
        double first = (double) done.get(FIRST_INTERVALS) / FIRST_INTERVALS / INTERVAL_SECONDS;
        double warm = (double) (done.get(last) - done.get(last - WARM_INTERVALS)) / WARM_INTERVALS / INTERVAL_SECONDS;
        System.out.printf(
                Locale.ROOT,
                "first %d s: %,.0f op/s; last %d s: %,.0f op/s; ratio %.2f%n",
                FIRST_INTERVALS * INTERVAL_SECONDS,
                first,
                WARM_INTERVALS * INTERVAL_SECONDS,
                warm,
                first / warm);
    }

    /** Reads the CPU time that a process has used since it started. */
    private record NodeCpu(Path threads, ProcessHandle process) {
        static NodeCpu of(long pid) {
            return new NodeCpu(
                    Path.of("/proc", Long.toString(pid), "task"),
                    ProcessHandle.of(pid).orElseThrow());
        }

        double seconds() {
            return process.info().totalCpuDuration().orElse(Duration.ZERO).toMillis() / 1e3;
        }

        /** Returns the CPU time of the threads whose names have the given prefix, or 0 if it is unavailable. */
        double seconds(String name) {
            long ticks = 0;
            try (DirectoryStream<Path> all = Files.newDirectoryStream(threads)) {
                for (Path thread : all) {
                    String stat = Files.readString(thread.resolve("stat"));
                    int end = stat.lastIndexOf(')');
                    if (stat.startsWith(name, stat.indexOf('(') + 1)) {
                        String[] fields = stat.substring(end + 2).split(" ", 0);
                        ticks += Long.parseLong(fields[11]) + Long.parseLong(fields[12]); // utime, stime
                    }
                }
            } catch (IOException e) {
                return 0;
            }
            return (double) ticks / TICKS_PER_SECOND;
        }
    }
}
