package io.kvcluster.comparison;

import io.kvcluster.client.plot.BarChart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Warms up each store, measures the stores in alternating rounds, and writes the results page.
 *
 * <p>Arguments: {@code RUNS SECONDS WARM FOLDER COMMAND STORE...}, where a store is {@code NAME=ADDRESSES=PIDS}. The
 * page quotes COMMAND and the system properties {@code comparison.cpu} (CPU model) and {@code comparison.versions}
 * (versions of the stores).
 */
public final class PeerBench {
    private static final double READS = 0.5;

    private PeerBench() {}

    public static void main(String[] args) throws Exception {
        int runs = Integer.parseInt(args[0]);
        double seconds = Double.parseDouble(args[1]);
        double warm = Double.parseDouble(args[2]);
        List<Contender> stores = new ArrayList<>();
        try {
            for (String store : Arrays.asList(args).subList(5, args.length)) {
                String[] parts = store.split("=");
                stores.add(new Contender(parts[0], parts[1], parts[2], READS));
                stores.getLast().warmUp(warm);
            }
            for (int run = 1; run <= runs; run++) {
                for (Contender store : stores) {
                    store.measure(seconds);
                    System.err.println(
                            run + " " + store.name() + " " + store.runs().getLast());
                }
            }
        } finally {
            for (Contender store : stores) {
                store.close();
            }
        }
        write(Path.of(args[3]), args[4], runs, stores);
    }

    private static void write(Path folder, String command, int runs, List<Contender> stores) throws IOException {
        StringBuilder page = new StringBuilder("# Comparison with other stores\n\n- Command: `")
                .append(command)
                .append("`\n- Machine: ")
                .append(System.getProperty("comparison.cpu", "unknown CPU"))
                .append(", ")
                .append(Runtime.getRuntime().availableProcessors())
                .append(" cores\n- Versions: ")
                .append(System.getProperty("comparison.versions", "unknown"))
                .append(
                        "\n\nThree nodes of each store and the load run on one machine. The load has 50 blocking callers, 50% reads,\n")
                .append(
                        "20,000 keys with a Zipfian distribution and 1 KiB values. Servers and clients are warmed up first.\n")
                .append(
                        stores.stream().anyMatch(store -> DataSet.of(store.name()).uniform())
                                ? "A row with a number of keys uses that many uniformly chosen UUID keys and the stated value size instead.\n"
                                : "")
                .append("The stores are measured in alternation. Each figure is the median of ")
                .append(runs)
                .append(" rounds. CPU time is per operation.\n\n")
                .append(
                        "| store | op/s | range, op/s | p50, ms | p99, ms | server CPU, µs | client CPU, µs |\n|---|---|---|---|---|---|---|\n");
        for (Contender store : stores) {
            page.append(String.format(
                    Locale.ROOT,
                    "| %s | %,.0f | %,.0f to %,.0f | %.2f | %.2f | %.0f | %.0f |%n",
                    title(store),
                    median(store, Contender.Run::perSecond),
                    store.runs().stream()
                            .mapToDouble(Contender.Run::perSecond)
                            .min()
                            .orElse(0),
                    store.runs().stream()
                            .mapToDouble(Contender.Run::perSecond)
                            .max()
                            .orElse(0),
                    median(store, Contender.Run::p50),
                    median(store, Contender.Run::p99),
                    median(store, Contender.Run::servers),
                    median(store, Contender.Run::callers)));
        }
        page.append("\n![rates](peers.svg)\n");
        ratios(page, stores);
        initialLoads(page, stores);
        Files.writeString(folder.resolve("peers.md"), page);
        List<String> names = stores.stream().map(PeerBench::title).toList();
        List<Double> rates = stores.stream()
                .map(store -> median(store, Contender.Run::perSecond))
                .toList();
        Files.writeString(
                folder.resolve("peers.svg"),
                new BarChart("Throughput with 50% reads and 50 callers", "op/s", names, List.of("op/s"), List.of(rates))
                        .svg());
        System.out.println(page);
    }

    /**
     * Appends throughput ratios. They compare runs of the same round, because background load varies less within a
     * round than between rounds.
     */
    private static void ratios(StringBuilder page, List<Contender> stores) {
        page.append(
                "\nThroughput of the row's store divided by that of the column's store in the same round (median and quartiles):\n\n| |");
        stores.forEach(each -> page.append(" ").append(title(each)).append(" |"));
        page.append("\n|---|").append("---|".repeat(stores.size())).append('\n');
        for (Contender store : stores) {
            page.append("| ").append(title(store)).append(" |");
            for (Contender other : stores) {
                page.append(store == other ? " |" : ratio(store, other));
            }
            page.append('\n');
        }
    }

    private static void initialLoads(StringBuilder page, List<Contender> stores) {
        page.append("\nThe initial load writes each key once, without a warm-up. Only Redis is loaded through a pipeline.\n\n")
                .append("| store | keys/s | bytes written to disk per byte of key and value, on each node |\n")
                .append("|---|---|---|\n");
        for (Contender store : stores) {
            Contender.InitialLoad load = store.initialLoad();
            page.append(String.format(
                    Locale.ROOT, "| %s | %,.0f | %.1f |%n", title(store), load.perSecond(), load.amplification()));
        }
    }

    private static String ratio(Contender store, Contender other) {
        double[] ratios = IntStream.range(0, store.runs().size())
                .mapToDouble(run -> store.runs().get(run).perSecond()
                        / other.runs().get(run).perSecond())
                .sorted()
                .toArray();
        return String.format(
                Locale.ROOT,
                " %.2f (%.2f to %.2f) |",
                median(ratios),
                ratios[ratios.length / 4],
                ratios[ratios.length * 3 / 4]);
    }

    private static double median(Contender store, ToDoubleFunction<Contender.Run> figure) {
        return median(store.runs().stream().mapToDouble(figure).sorted().toArray());
    }

    private static double median(double[] sorted) {
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }

    private static String title(Contender store) {
        DataSet data = DataSet.of(store.name());
        String title =
                switch (data.store()) {
                    case "redis" -> "Redis, WAIT 1";
                    case "etcd" -> "etcd";
                    default -> data.store()
                            .replace("kvcluster:", "kvcluster, ")
                            .replace("grpc:", "kvcluster, gRPC stubs, ")
                            .replace("http:", "kvcluster, HTTP, ")
                            .replace("other:", "other build, ");
                };
        return data.uniform()
                ? String.format(Locale.ROOT, "%s, %,d keys of %,d B", title, data.keys(), data.valueBytes())
                : title;
    }
}
