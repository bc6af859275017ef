package io.kvcluster.local;

import io.kvcluster.local.OperatorCost.Sample;
import java.awt.Color;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import org.knowm.xchart.VectorGraphicsEncoder;
import org.knowm.xchart.VectorGraphicsEncoder.VectorGraphicsFormat;
import org.knowm.xchart.XYChart;
import org.knowm.xchart.XYChartBuilder;
import org.knowm.xchart.XYSeries;
import org.knowm.xchart.style.Styler;

/** Formats the results of {@link OperatorCost} as Markdown and as a plot. */
final class CostReport {
    private CostReport() {}

    /** Describes the command and the hardware that produced the table. */
    static String setup(List<Integer> counts, int seconds, int warmUpSeconds) throws IOException {
        return String.format(
                Locale.ROOT,
                """
                - Command: `make bench-operator OPERATOR_COST="%d %d %s"`
                - Hardware: %s, %d cores
                - Method: %d s of warm-up before the first measurement, then %d s measured per cluster count
                """,
                seconds,
                warmUpSeconds,
                counts.stream().map(String::valueOf).collect(Collectors.joining(" ")),
                cpuModel(),
                Runtime.getRuntime().availableProcessors(),
                warmUpSeconds,
                seconds);
    }

    private static String cpuModel() throws IOException {
        return Files.readAllLines(Path.of("/proc/cpuinfo")).stream()
                .filter(line -> line.startsWith("model name"))
                .map(line -> line.substring(line.indexOf(':') + 1).strip())
                .findFirst()
                .orElse("unknown CPU model (" + System.getProperty("os.arch") + ")");
    }

    static String table(List<Sample> samples) {
        StringBuilder table = new StringBuilder("""
                | Clusters | CPU time/min (share of one core) | CPU time/min per cluster | API requests/min | Reads/min | New watches/min | Writes/min | Reconciliations/min | Mean reconciliation time | RSS |
                |---|---|---|---|---|---|---|---|---|---|
                """);
        samples.forEach(sample -> table.append(row(sample)).append('\n'));
        return table.toString();
    }

    static String row(Sample sample) {
        return String.format(
                Locale.ROOT,
                "| %d | %.0f ms (%.2f%%) | %.1f ms | %.1f | %.1f | %.1f | %.1f | %.0f | %.2f ms | %d MiB |",
                sample.clusters(),
                sample.cpuMillisPerMinute(),
                sample.cpuMillisPerMinute() / 600,
                sample.cpuMillisPerMinute() / sample.clusters(),
                sample.requestsPerMinute(),
                sample.perMinute(sample.requests().get("read")),
                sample.perMinute(sample.requests().get("watch")),
                sample.perMinute(sample.requests().get("write")),
                sample.perMinute(sample.reconciliations()),
                sample.meanReconcileMillis(),
                sample.residentBytes() >> 20);
    }

    /** @param file output path without the .svg extension */
    static void plot(List<Sample> samples, Path file) throws IOException {
        XYChart chart = new XYChartBuilder()
                .width(760)
                .height(420)
                .title("Steady-state operator cost (three pods per cluster)")
                .xAxisTitle("Clusters")
                .yAxisTitle("CPU time per minute (ms)")
                .build();
        chart.setYAxisGroupTitle(1, "API requests per minute");
        chart.getStyler()
                .setXAxisLogarithmic(true)
                .setLegendPosition(Styler.LegendPosition.InsideNW)
                .setChartBackgroundColor(Color.WHITE);
        chart.getStyler().setYAxisGroupPosition(1, Styler.YAxisPosition.Right);
        chart.getStyler().setYAxisMin(0, 0.0).setYAxisMin(1, 0.0);
        double[] clusters = samples.stream().mapToDouble(Sample::clusters).toArray();
        line(chart, "CPU", clusters, samples.stream().mapToDouble(Sample::cpuMillisPerMinute), 0, new Color(0x2ca02c));
        line(
                chart,
                "API requests",
                clusters,
                samples.stream().mapToDouble(Sample::requestsPerMinute),
                1,
                new Color(0x1f77b4));
        VectorGraphicsEncoder.saveVectorGraphic(chart, file.toString(), VectorGraphicsFormat.SVG);
    }

    private static void line(XYChart chart, String name, double[] x, DoubleStream y, int axis, Color color) {
        XYSeries series = chart.addSeries(name, x, y.toArray());
        series.setYAxisGroup(axis);
        series.setLineColor(color);
        series.setMarkerColor(color);
    }
}
