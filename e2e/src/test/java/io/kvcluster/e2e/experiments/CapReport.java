package io.kvcluster.e2e.experiments;

import io.kvcluster.client.plot.HtmlPage;
import io.kvcluster.e2e.result.Machine;
import java.util.List;
import java.util.Locale;

/** The page of {@code make cap}. */
final class CapReport {
    private static final String TITLE = "Consistency and availability during a network partition";
    private static final String METHOD = "Three nodes run on one machine (" + Machine.describe()
            + "). One node is isolated from the other two while clients send requests to both sides."
            + " A read is stale if it misses the latest acknowledged write of its key on either side."
            + " In single-leader mode the leader is isolated, and followers reject writes.";
    private static final String CONFLICTS = "If a key was written on both sides, the later write wins.";

    private final List<CapResult> results;

    CapReport(List<CapResult> results) {
        this.results = List.copyOf(results);
    }

    String markdown() {
        StringBuilder page = new StringBuilder("# ")
                .append(TITLE)
                .append("\n\n`make cap`: ")
                .append(METHOD)
                .append("\n\n![responses during the partition](cap.svg)\n\n")
                .append(
                        "Percentage of requests during the partition, on the isolated node and on the majority side:\n\n")
                .append(
                        "| | writes accepted | reads served | stale reads | keys written on both sides | recovery time, s |\n|---|---|---|---|---|---|\n");
        for (CapResult way : results) {
            page.append(String.format(
                    Locale.ROOT,
                    "| %s | %.0f and %.0f | %.0f and %.0f | %.0f and %.0f | %d | %.2f |%n",
                    way.name(),
                    successPercent(way, RequestSample.Side.ALONE, true),
                    successPercent(way, RequestSample.Side.OTHERS, true),
                    successPercent(way, RequestSample.Side.ALONE, false),
                    successPercent(way, RequestSample.Side.OTHERS, false),
                    way.percent(RequestSample.Side.ALONE, false, RequestSample.RequestResult.STALE),
                    way.percent(RequestSample.Side.OTHERS, false, RequestSample.RequestResult.STALE),
                    way.conflicts(),
                    way.healedSeconds()));
        }
        return page.append("\n" + CONFLICTS + "\n").toString();
    }

    private static double successPercent(CapResult way, RequestSample.Side side, boolean write) {
        return way.percent(side, write, RequestSample.RequestResult.GIVEN)
                + way.percent(side, write, RequestSample.RequestResult.STALE);
    }

    String html() {
        HtmlPage page = new HtmlPage(TITLE)
                .add("<h1>%s</h1><p class=\"soft\">%s</p>", TITLE, METHOD)
                .add("<code class=\"command\">%s</code>", "make cap")
                .raw("<div class=\"plots\" style=\"grid-template-columns:1fr\">" + CapPlot.of(results) + "</div>\n")
                .raw(
                        "<h2>During the partition</h2><div class=\"scroll\"><table><tr><th></th><th>writes accepted, isolated node</th><th>writes accepted, majority</th>"
                                + "<th>reads served, isolated node</th><th>reads served, majority</th><th>stale reads, isolated node</th><th>keys written on both sides</th><th>recovery time</th></tr>");
        for (CapResult way : results) {
            page.add(
                    "<tr><td>%s</td><td>%.0f %%</td><td>%.0f %%</td><td>%.0f %%</td><td>%.0f %%</td><td>%.0f %%</td><td>%s</td><td>%.2f s</td></tr>",
                    way.name(),
                    successPercent(way, RequestSample.Side.ALONE, true),
                    successPercent(way, RequestSample.Side.OTHERS, true),
                    successPercent(way, RequestSample.Side.ALONE, false),
                    successPercent(way, RequestSample.Side.OTHERS, false),
                    way.percent(RequestSample.Side.ALONE, false, RequestSample.RequestResult.STALE),
                    way.conflicts(),
                    way.healedSeconds());
        }
        return page.raw("</table></div>\n").add("<p>%s</p>", CONFLICTS).end();
    }
}
