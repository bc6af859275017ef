package io.kvcluster.e2e.experiments;

import io.kvcluster.client.plot.BarChart;
import io.kvcluster.client.plot.HtmlPage;
import io.kvcluster.client.plot.LineChart;
import io.kvcluster.client.plot.Series;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/** Formats the results of a sweep as HTML and Markdown. */
final class SweepReport {
    private final String setting;
    private final String command;
    private final List<SweepStep> steps;

    /** @param setting a description of the members, writes and delays */
    SweepReport(String setting, String command, List<SweepStep> steps) {
        this.setting = setting;
        this.command = command;
        this.steps = List.copyOf(steps);
    }

    String latencyPlot() {
        return LineChart.of(
                        "Write latency by write quorum",
                        "write quorum",
                        "ms",
                        List.of(
                                line("median", step -> step.percentile(50)),
                                line("p95", step -> step.percentile(95)),
                                line("p99", step -> step.percentile(99))))
                .withXLabels(steps.stream()
                        .map(step -> new LineChart.XLabel(step.writeQuorum(), Integer.toString(step.writeQuorum())))
                        .toList())
                .svg();
    }

    private Series line(String name, ToDoubleFunction<SweepStep> figure) {
        return new Series(
                name,
                steps.stream().map(step -> (double) step.writeQuorum()).toList(),
                steps.stream().map(figure::applyAsDouble).toList());
    }

    String stalePlot() {
        return new BarChart(
                        "Stale followers when a write is acknowledged",
                        "%",
                        steps.stream()
                                .map(step -> "quorum " + step.writeQuorum())
                                .toList(),
                        List.of("stale"),
                        List.of(steps.stream().map(SweepStep::stalePercent).toList()))
                .svg();
    }

    String html() {
        HtmlPage page = new HtmlPage("Write quorum in single-leader mode")
                .add("<h1>Write quorum in single-leader mode</h1><p class=\"soft\">%s</p>", setting)
                .add("<code class=\"command\">%s</code>", command)
                .raw(
                        "<div class=\"scroll\"><table><tr><th>write quorum</th><th>acknowledged</th><th>p50</th><th>p95</th><th>p99</th>"
                                + "<th>stale followers</th><th>convergence time</th></tr>");
        for (SweepStep step : steps) {
            page.add(
                    "<tr><td>%s</td><td>%s of %s</td><td>%.0f ms</td><td>%.0f ms</td><td>%.0f ms</td><td>%.0f %%</td><td>%.2f s</td></tr>",
                    step.writeQuorum(),
                    step.latencies().size(),
                    step.writes(),
                    step.percentile(50),
                    step.percentile(95),
                    step.percentile(99),
                    step.stalePercent(),
                    step.equalSeconds());
        }
        return page.raw("</table></div>\n")
                .plots(List.of(latencyPlot(), stalePlot()))
                .add("<p>%s</p>", HOW)
                .end();
    }

    private static final String HOW =
            "All writes of a round are concurrent. When a write is acknowledged, its key is read from each follower at level local. A follower is stale if it"
                    + " does not return the write yet. The replicas have converged when their Merkle tree roots are equal.";

    String markdown() {
        StringBuilder page = new StringBuilder(
                        "# Write quorum in single-leader mode\n\n`" + command + "`: " + setting + "\n\n")
                .append(
                        "| write quorum | acknowledged | p50, ms | p95, ms | p99, ms | stale followers, % | convergence time, s |\n")
                .append("|---|---|---|---|---|---|---|\n");
        for (SweepStep step : steps) {
            page.append(String.format(
                    Locale.ROOT,
                    "| %d | %.1f %% of %d | %.0f | %.0f | %.0f | %.0f | %.2f |%n",
                    step.writeQuorum(),
                    step.successPercent(),
                    step.writes(),
                    step.percentile(50),
                    step.percentile(95),
                    step.percentile(99),
                    step.stalePercent(),
                    step.equalSeconds()));
        }
        return page.append("\n")
                .append(HOW)
                .append("\n\n![latency](sweep-latency.svg)\n![stale followers](sweep-stale.svg)\n")
                .toString();
    }
}
