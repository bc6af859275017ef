package io.kvcluster.comparison;

import io.kvcluster.client.plot.BarChart;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Warms up each store, measures the stores in alternating rounds, and writes the results page.
 *
 * <p>Arguments: {@code RUNS SECONDS WARM FOLDER COMMAND STORE...}, where a store is {@code NAME=ADDRESSES=PIDS}. The
 * page quotes COMMAND and the system properties {@code comparison.cpu} (CPU model) and {@code comparison.versions}
 * (versions of the stores).
 */
public final class PeerBench {
    private PeerBench() {}

    public static void main(String[] args) throws Exception {
        int runs = Integer.parseInt(args[0]);
        double seconds = Double.parseDouble(args[1]);
        double warm = Double.parseDouble(args[2]);
        List<Contender> stores = new ArrayList<>();
        Map<String, Driver> drivers = new HashMap<>();
        try {
            for (String contender : Arrays.asList(args).subList(5, args.length)) {
                String[] parts = contender.split("=");
                String[] name = (parts[0] + "@").split("@", -1);
                String client = name[0] + "=" + parts[1];
                if (!drivers.containsKey(client)) {
                    drivers.put(client, new Driver(name[0], parts[1]));
                }
                stores.add(new Contender(name[0], Workload.of(name[1]), drivers.get(client), parts[2]));
                stores.getLast().warmUp(warm, Integer.getInteger("comparison.overwrite", 0));
            }
            for (int run = 1; run <= runs; run++) {
                for (Contender store : stores) {
                    store.measure(seconds);
                    System.err.println(run + " " + title(store) + " "
                            + store.runs().getLast() + ", all files: " + (storedBytes() >> 20) + " MiB");
                }
            }
        } finally {
            for (Driver driver : drivers.values()) {
                driver.close();
            }
        }
        write(Path.of(args[3]), args[4], runs, stores);
    }

    /** The size of the files of all stores. A file that is deleted meanwhile has size 0. */
    private static long storedBytes() {
        return size(new File(System.getProperty("comparison.directory")));
    }

    private static long size(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Arrays.stream(children).mapToLong(PeerBench::size).sum();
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
                        "\n\nAll nodes of the stores and the load run on one machine. The load has 50 blocking callers, 50% reads,\n")
                .append(
                        "20,000 keys with a Zipfian distribution and 1 KiB values. Servers and clients are warmed up first.\n")
                .append(
                        stores.stream().anyMatch(store -> store.workload().isSized())
                                ? "A row with a number of keys uses that many uniformly chosen UUID keys and the stated value size instead.\n"
                                : "")
                .append(
                        stores.stream().anyMatch(store -> !table(store).isEmpty())
                                ? "`bench/peers --help` describes the named workloads.\n"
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
        stores.stream()
                .collect(Collectors.groupingBy(PeerBench::table, LinkedHashMap::new, Collectors.toList()))
                .values()
                .forEach(compared -> ratios(page, compared));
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

    /** Each named workload has its own table of ratios. */
    private static String table(Contender store) {
        return store.workload().isSized() ? "" : store.workload().name();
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
        page.append(
                        "\nThe initial load writes each key once, without a warm-up. Only Redis is loaded through a pipeline.\n\n")
                .append("| store | keys/s | bytes written to disk per byte of key and value, on each node |\n")
                .append("|---|---|---|\n");
        for (Contender store :
                stores.stream().filter(each -> table(each).isEmpty()).toList()) {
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
        Workload data = store.workload();
        String title = switch (store.store()) {
            case "redis" -> "Redis, WAIT 1";
            case "redis:pool" -> "Redis, WAIT 1, Lettuce";
            case "redis:shared" -> "Redis, WAIT 1, Lettuce, one connection";
            case "resp:pool" -> "kvcluster, Lettuce";
            case "resp:shared" -> "kvcluster, Lettuce, one connection";
            case "etcd" -> "etcd";
            default ->
                store.store()
                        .replace("kvcluster:", "kvcluster, ")
                        .replace("grpc:", "kvcluster, gRPC stubs, ")
                        .replace("http:", "kvcluster, HTTP, ")
                        .replace("other:", "other build, ");
        };
        if (data.isSized()) {
            return String.format(Locale.ROOT, "%s, %,d keys of %,d B", title, data.keys(), data.valueBytes());
        }
        return data.name().isEmpty() ? title : title + ", workload " + data.name();
    }
}
