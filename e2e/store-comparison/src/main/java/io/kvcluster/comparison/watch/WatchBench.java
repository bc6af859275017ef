package io.kvcluster.comparison.watch;

import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Runs the watch benchmarks against running stores and writes the results page. {@code build/bench-watch} starts the
 * stores and sets the system properties {@code bench.*}.
 *
 * <p>Arguments: {@code PAGE PARTS CLUSTER...}, where a cluster is {@code CASE=HOSTS=PIDS}. Lists are comma-separated.
 */
public final class WatchBench {
    private static final int WARM_UP_ROUNDS = 10;

    private final PrintStream console;
    private final StringBuilder page = new StringBuilder();
    private final Map<Case, LoadedCluster> clusters = new EnumMap<>(Case.class);

    private WatchBench(PrintStream console) {
        this.console = console;
    }

    public static void main(String[] args) {
        WatchBench bench = new WatchBench(System.out);
        System.setOut(System.err); // keeps library output out of the results
        try {
            bench.add(header());
            bench.prepare(Arrays.asList(args).subList(2, args.length));
            bench.measure(list(args[1]));
            Files.writeString(Path.of(args[0]), bench.page);
        } catch (Exception | Error e) {
            e.printStackTrace();
            System.exit(1);
        }
        System.exit(0); // the clients and the idle watches are still open
    }

    private void prepare(List<String> arguments) throws Exception {
        for (String argument : arguments) {
            String[] fields = argument.split("=");
            Case watches = Case.valueOf(fields[0].toUpperCase(Locale.ROOT));
            List<Server> nodes = list(fields[2]).stream()
                    .map(pid -> new Server(Long.parseLong(pid)))
                    .toList();
            clusters.put(watches, new LoadedCluster(watches, new Cluster(list(fields[1]), nodes)));
            System.err.println("prepared " + watches);
        }
        for (int round = 0; round < WARM_UP_ROUNDS; round++) {
            for (LoadedCluster cluster : clusters.values()) {
                System.err.println(
                        "warm-up " + cluster.watches() + " " + cluster.run(seconds("warm") / WARM_UP_ROUNDS));
            }
        }
    }

    /** The order is fixed: the latency part closes a watch of the throughput part, and the idle part needs quiet. */
    private void measure(List<String> parts) throws Exception {
        if (parts.contains("throughput")) {
            add(ThroughputPart.run(
                    new ArrayList<>(clusters.values()), Integer.getInteger("bench.rounds"), seconds("round")));
        }
        if (parts.contains("latency")) {
            LoadedCluster watched = clusters.get(Case.ALL);
            watched.closeWatchOnAllKeys();
            add(LatencyPart.run(watched.cluster(), new Etcd(list(property("etcd"))), seconds("latency")));
        }
        if (parts.contains("idle")) {
            add(IdlePart.run(clusters.get(Case.IDLE), clusters.get(Case.NONE), seconds("idle")));
        }
        if (clusters.containsKey(Case.IDLE)) {
            clusters.get(Case.IDLE).idle().checkDelivery();
        }
    }

    private static Section header() {
        return new Section()
                .add(
                        """
                # Watches

                - Command: `%s`
                - Machine: %s, %d cores
                - Versions: %s

                The stores and the load run on one machine. Each case has its own cluster of three nodes, because a node
                keeps its journal for an hour after a watch. The load writes 1 KiB values to %,d keys at level `quorum`.
                Each cluster is warmed up with %.0f s of full load while its watches are open. Nodes have the JVM flags
                of the image and a heap of 204 MiB, as in a container of 512 MiB.

                Watches use gRPC, include values and are served by node 1. They do not reconnect: a failed watch fails the
                run. After the measurements, each idle watch must deliver a write.
                """,
                        property("command"),
                        property("cpu"),
                        Runtime.getRuntime().availableProcessors(),
                        property("versions"),
                        Keys.COUNT,
                        seconds("warm"));
    }

    private void add(Section section) {
        page.append(page.isEmpty() ? "" : "\n").append(section);
        console.println(section);
    }

    private static String property(String name) {
        return System.getProperty("bench." + name);
    }

    private static double seconds(String name) {
        return Double.parseDouble(property(name));
    }

    private static List<String> list(String commaSeparated) {
        return List.of(commaSeparated.split(","));
    }
}
