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
 * {@code RUNS SECONDS WARM FOLDER COMMAND STORE...}: warms every store up, measures them in turn, and writes the page into the folder. A store is
 * {@code NAME=ADDRESSES=PIDS}. COMMAND is what the page says one has to type for it.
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
        StringBuilder page = new StringBuilder("# Beside other stores\n\n`")
                .append(command)
                .append("`: three nodes of each store and the load on one machine with ")
                .append(Runtime.getRuntime().availableProcessors())
                .append(
                        " processors, 50 blocking callers, half reads, 20,000 zipfian keys, values of 1 KiB. Stores and callers are warm. The stores take")
                .append(" turns; middle value of ")
                .append(runs)
                .append(" runs, with the least and the greatest rate. Processor time is of each operation.\n\n")
                .append(
                        "| store | op/s | | p50, ms | p99, ms | CPU of its servers, µs | CPU of the callers, µs |\n|---|---|---|---|---|---|---|\n");
        for (Contender store : stores) {
            page.append(String.format(
                    Locale.ROOT,
                    "| %s | %,.0f | %,.0f to %,.0f | %.2f | %.2f | %.0f | %.0f |%n",
                    title(store),
                    middle(store, Contender.Run::perSecond),
                    store.runs().stream()
                            .mapToDouble(Contender.Run::perSecond)
                            .min()
                            .orElse(0),
                    store.runs().stream()
                            .mapToDouble(Contender.Run::perSecond)
                            .max()
                            .orElse(0),
                    middle(store, Contender.Run::p50),
                    middle(store, Contender.Run::p99),
                    middle(store, Contender.Run::servers),
                    middle(store, Contender.Run::callers)));
        }
        page.append("\n![rates](peers.svg)\n");
        ratios(page, stores);
        Files.writeString(folder.resolve("peers.md"), page);
        List<String> names = stores.stream().map(PeerBench::title).toList();
        List<Double> rates = stores.stream()
                .map(store -> middle(store, Contender.Run::perSecond))
                .toList();
        Files.writeString(
                folder.resolve("peers.svg"),
                new BarChart("Half reads, 50 callers", "op/s", names, List.of("op/s"), List.of(rates)).svg());
        System.out.println(page);
    }

    /** Of two runs that followed each other: what else the machine did changes less between them than from turn to turn. */
    private static void ratios(StringBuilder page, List<Contender> stores) {
        page.append(
                "\nHow many times as fast one store was as another in the same turn: median, and quartiles.\n\n| |");
        stores.forEach(each -> page.append(" than ").append(title(each)).append(" |"));
        page.append("\n|---|").append("---|".repeat(stores.size())).append('\n');
        for (Contender store : stores) {
            page.append("| ").append(title(store)).append(" |");
            for (Contender other : stores) {
                page.append(store == other ? " |" : ratio(store, other));
            }
            page.append('\n');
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
                middle(ratios),
                ratios[ratios.length / 4],
                ratios[ratios.length * 3 / 4]);
    }

    private static double middle(Contender store, ToDoubleFunction<Contender.Run> figure) {
        return middle(store.runs().stream().mapToDouble(figure).sorted().toArray());
    }

    private static double middle(double[] sorted) {
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }

    private static String title(Contender store) {
        return switch (store.name()) {
            case "redis" -> "Redis, WAIT 1";
            case "etcd" -> "etcd";
            default -> store.name().replace("kvcluster:", "kvcluster, ");
        };
    }
}
