package io.kvcluster.client.cli.bench;

import io.kvcluster.client.bench.BenchPlan;
import io.kvcluster.client.bench.BenchResult;
import io.kvcluster.client.bench.Latencies;
import io.kvcluster.client.bench.Pace;
import io.kvcluster.client.bench.ServerMetrics;
import io.kvcluster.client.cli.common.Table;
import io.kvcluster.client.cli.common.Units;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Renders benchmark results as text for a terminal. */
final class BenchReport {
    private BenchReport() {}

    static void print(List<BenchRun> runs, PrintWriter out) {
        if (runs.size() == 1) {
            printRun(runs.getFirst(), out);
        } else {
            out.println(workload(runs.getFirst().plan()) + "\n");
            sweep(runs).print(out);
            runs.stream().filter(BenchRun::fellBehind).forEach(run -> out.println("\n" + backlogWarning(run)));
        }
    }

    private static void printRun(BenchRun run, PrintWriter out) {
        BenchResult result = run.result();
        out.printf(
                "%s op/s over %.0f s: %s, %s%n%n",
                Units.count(result.perSecond()), result.seconds(), run.title(), workload(run.plan()));
        Table table = new Table("", "+OP/S", "+P50", "+P90", "+P99", "+P99.9", "+MAX", "+OPERATIONS", "+ERRORS");
        row(table, "reads", result.reads());
        row(table, "puts", result.puts());
        table.print(out);
        run.errors().forEach((reason, count) -> out.println("errors   " + reason + ": " + Units.count(count)));
        if (result.reads().notFound() > 0) {
            out.println("reads of missing keys: " + Units.count(result.reads().notFound()));
        }
        if (run.fellBehind()) {
            out.println("\n" + backlogWarning(run));
        }
        out.printf("%nclient CPU %.1f µs/op%n", result.clientCpuMicrosPerOperation());
        servers(run, out);
    }

    static String workload(BenchPlan plan) {
        return Units.count(plan.keys()) + " " + plan.distribution().label() + " keys, " + Units.bytes(plan.valueBytes())
                + " values";
    }

    static String backlogWarning(BenchRun run) {
        return run.title() + ": the target rate was not sustained; "
                + Units.count(run.result().backlog().orElse(0))
                + " operations were overdue at the end. Latency grows with the length of such a run. Use a --rate below "
                + Units.count(run.result().perSecond()) + " per second.";
    }

    private static void row(Table table, String name, Latencies latencies) {
        if (latencies.operations() + latencies.failures() > 0) {
            table.row(
                    name,
                    Units.count(latencies.perSecond()),
                    Units.millis(latencies.p50()),
                    Units.millis(latencies.p90()),
                    Units.millis(latencies.p99()),
                    Units.millis(latencies.p999()),
                    Units.millis(latencies.max()),
                    Units.count(latencies.operations()),
                    Units.count(latencies.failures()));
        }
    }

    private static Table sweep(List<BenchRun> runs) {
        Table table = new Table(
                "LEVEL",
                "+READS",
                "+PACE",
                "+OP/S",
                "+READ P50",
                "+P99",
                "+PUT P50",
                "+P99",
                "+ERRORS",
                "+SERVER CPU/OP",
                "+MEMORY");
        for (BenchRun run : runs) {
            BenchResult result = run.result();
            table.row(
                    run.plan().request().level().label(),
                    run.plan().readPercent() + "%",
                    BenchRun.pace(run.plan().pace()),
                    Units.count(result.perSecond()),
                    time(result.reads(), result.reads().p50()),
                    time(result.reads(), result.reads().p99()),
                    time(result.puts(), result.puts().p50()),
                    time(result.puts(), result.puts().p99()),
                    Units.count(result.failures()),
                    run.serverCpuMicros().isPresent()
                            ? String.format(
                                    java.util.Locale.ROOT,
                                    "%.1f µs",
                                    run.serverCpuMicros().getAsDouble())
                            : "-",
                    run.serverResidentBytes().isPresent()
                            ? Units.bytes(run.serverResidentBytes().getAsDouble())
                            : "-");
        }
        return table;
    }

    private static String time(Latencies latencies, double micros) {
        return latencies.operations() == 0 ? "-" : Units.millis(micros);
    }

    private static void servers(BenchRun run, PrintWriter out) {
        ServerMetrics figures = run.metrics();
        if (!figures.isEnabled()) {
            return;
        }
        if (figures.isComplete()) {
            out.printf(
                    "servers CPU %.1f µs/op, memory %s%n%n",
                    run.serverCpuMicros().orElse(0),
                    Units.bytes(run.serverResidentBytes().orElse(0)));
        } else {
            out.println("servers     no total: a node restarted, or its metrics could not be read\n");
        }
        Table table = new Table("NODE", "+CPU SECONDS", "+MEMORY BEFORE", "+AFTER");
        figures.usage()
                .forEach(used -> table.row(
                        used.node(),
                        Units.count(used.cpuSeconds()),
                        Units.bytes(used.residentBefore()),
                        Units.bytes(used.residentAfter())));
        table.print(out);
        figures.problems().forEach(out::println);
    }

    /** Returns suggestions for the next run. */
    static List<String> hints(List<BenchRun> runs, @Nullable Path result, @Nullable Path report) {
        List<String> hints = new ArrayList<>();
        BenchRun best = runs.stream()
                .max(Comparator.comparingDouble(run -> run.result().perSecond()))
                .orElseThrow();
        if (report != null) {
            hints.add("Open " + report + " in a browser for the plots.");
        } else {
            hints.add("For an HTML report with plots, add --report bench.html"
                    + (result == null ? "; for JSON, add --result bench.json" : ""));
        }
        if (!best.metrics().isEnabled()) {
            hints.add("To measure server CPU time and memory, add --servers");
        }
        switch (best.plan().pace()) {
            case Pace.Closed _
            when runs.size() == 1 -> hints.add("To find the saturation point, use --concurrency 1,10,50,200");
            case Pace.Closed _ ->
                hints.add("To measure latency at 70% of peak throughput, use --rate "
                        + Math.round(best.result().perSecond() * 0.7));
            case Pace.Open _ when best.fellBehind() -> hints.add("To measure maximum throughput, use --concurrency 50");
            case Pace.Open _ -> hints.add("To compare consistency levels, use --consistency eventual,quorum,all");
        }
        return hints;
    }
}
