package io.kvcluster.client.cli.bench;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.client.bench.BenchPlan;
import io.kvcluster.client.bench.Latencies;
import io.kvcluster.client.bench.Pace;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.client.cli.common.Units;
import io.kvcluster.client.plot.HtmlPage;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Renders benchmark results as a self-contained HTML page. */
final class BenchHtml {
    private final List<BenchRun> runs;
    private final Instant started;
    private final String command;
    private final ObjectNode json;
    private final HtmlPage html = new HtmlPage("kv bench");

    BenchHtml(List<BenchRun> runs, Instant started, String command, ObjectNode json) {
        this.runs = List.copyOf(runs);
        this.started = started;
        this.command = command;
        this.json = json;
    }

    String page() throws JsonProcessingException {
        head();
        if (runs.size() > 1) {
            html.raw("<h2>Comparison of runs</h2>\n");
            table(runs);
            plots(BenchPlots.comparison(runs));
        }
        for (BenchRun run : runs) {
            run(run);
        }
        notes();
        html.add(
                "<details><summary>All figures as JSON</summary><pre>%s</pre></details>",
                Output.JSON.writeValueAsString(json));
        return html.end();
    }

    private void head() {
        BenchPlan plan = runs.getFirst().plan();
        html.add(
                "<h1>kv bench</h1><p class=\"soft\">%s · %s · %s</p>",
                started.truncatedTo(ChronoUnit.SECONDS),
                runs.size() == 1 ? runs.getFirst().title() : runs.size() + " runs",
                BenchReport.workload(plan));
        html.add("<code class=\"command\">%s</code>", command);
        BenchRun best = runs.stream()
                .max(Comparator.comparingDouble(run -> run.result().perSecond()))
                .orElseThrow();
        html.raw("<div class=\"tiles\">");
        html.tile(Units.count(best.result().perSecond()), runs.size() == 1 ? "op/s" : "peak op/s: " + best.title());
        if (runs.size() == 1) {
            tiles("reads", best.result().reads());
            tiles("puts", best.result().puts());
        }
        best.serverCpuMicros()
                .ifPresent(
                        micros -> html.tile(String.format(Locale.ROOT, "%.1f µs", micros), "server CPU per operation"));
        best.serverResidentBytes().ifPresent(bytes -> html.tile(Units.bytes(bytes), "memory, all servers (RSS)"));
        html.tile(
                Units.count(
                        runs.stream().mapToLong(run -> run.result().failures()).sum()),
                "operations failed");
        html.raw("</div>\n");
    }

    private void tiles(String name, Latencies latencies) {
        if (latencies.operations() > 0) {
            html.tile(Units.millis(latencies.p50()), name + ", median");
            html.tile(Units.millis(latencies.p99()), name + ", p99");
        }
    }

    private void run(BenchRun run) {
        html.add("<h2>%s</h2>", run.title());
        if (run.fellBehind()) {
            html.add("<p class=\"warn\">%s</p>", BenchReport.backlogWarning(run));
        }
        html.raw(
                        "<div class=\"scroll\"><table><tr><th></th><th>op/s</th><th>mean</th><th>p50</th><th>p90</th><th>p99</th>")
                .raw("<th>p99.9</th><th>max</th><th>operations</th><th>failed</th></tr>");
        row("reads", run.result().reads());
        row("puts", run.result().puts());
        html.raw("</table></div>\n");
        run.errors().forEach((reason, count) -> html.add("<p class=\"warn\">%s: %s</p>", reason, Units.count(count)));
        plots(BenchPlots.of(run, ""));
    }

    private void row(String name, Latencies latencies) {
        if (latencies.operations() + latencies.failures() == 0) {
            return;
        }
        html.add(
                "<tr><td>%s</td><td>%s</td><td>%s</td><td>%s</td><td>%s</td><td>%s</td><td>%s</td><td>%s</td><td>%s</td><td>%s</td></tr>",
                name,
                Units.count(latencies.perSecond()),
                Units.millis(latencies.mean()),
                Units.millis(latencies.p50()),
                Units.millis(latencies.p90()),
                Units.millis(latencies.p99()),
                Units.millis(latencies.p999()),
                Units.millis(latencies.max()),
                Units.count(latencies.operations()),
                Units.count(latencies.failures()));
    }

    private void table(List<BenchRun> all) {
        html.raw(
                        "<div class=\"scroll\"><table><tr><th>run</th><th>op/s</th><th>read p50</th><th>read p99</th><th>put p50</th>")
                .raw("<th>put p99</th><th>failed</th><th>server CPU/op</th><th>memory</th></tr>");
        for (BenchRun run : all) {
            Latencies reads = run.result().reads();
            Latencies puts = run.result().puts();
            html.add(
                    "<tr><td>%s</td><td>%s</td><td>%s</td><td>%s</td><td>%s</td><td>%s</td><td>%s</td><td>%s</td><td>%s</td></tr>",
                    run.title(),
                    Units.count(run.result().perSecond()),
                    time(reads, reads.p50()),
                    time(reads, reads.p99()),
                    time(puts, puts.p50()),
                    time(puts, puts.p99()),
                    Units.count(run.result().failures()),
                    run.serverCpuMicros().isPresent()
                            ? String.format(
                                    Locale.ROOT,
                                    "%.1f µs",
                                    run.serverCpuMicros().getAsDouble())
                            : "–",
                    run.serverResidentBytes().isPresent()
                            ? Units.bytes(run.serverResidentBytes().getAsDouble())
                            : "–");
        }
        html.raw("</table></div>\n");
    }

    private static String time(Latencies latencies, double micros) {
        return latencies.operations() == 0 ? "–" : Units.millis(micros);
    }

    private void plots(List<BenchPlots.Plot> plots) {
        html.plots(plots.stream().map(BenchPlots.Plot::svg).toList());
    }

    private void notes() {
        BenchPlan plan = runs.getFirst().plan();
        html.raw("<h2>Method</h2>\n");
        html.add(
                "<p>%s; warm-up %s, measured for %.0f s per run; seed %s; client: %s CPUs, Java %s.</p>",
                BenchReport.workload(plan),
                Units.duration(plan.warmUp()),
                runs.getFirst().result().seconds(),
                plan.seed(),
                Runtime.getRuntime().availableProcessors(),
                Runtime.version());
        html.raw(
                plan.pace() instanceof Pace.Open
                        ? "<p>Open loop: operations are scheduled at fixed intervals. Latency is measured from the scheduled start, even if the operation was sent later.</p>\n"
                        : "<p>Closed loop: a new operation starts whenever one completes, so a slower server receives fewer requests.</p>\n");
        html.raw(
                "<p>Latency includes retries and excludes failed operations. CPU per operation is the CPU time of the server processes during the measurement, divided by the number of successful operations.</p>\n");
    }
}
