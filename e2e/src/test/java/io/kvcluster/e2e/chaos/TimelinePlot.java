package io.kvcluster.e2e.chaos;

import com.google.common.collect.Lists;
import io.kvcluster.client.plot.LaneChart;
import io.kvcluster.client.plot.LineChart;
import io.kvcluster.client.plot.Series;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Plots throughput and latency over time, above one row of bars for each fault type. Seconds are aggregated into at
 * most {@link #MAX_POINTS} points to bound the file size of long runs.
 */
final class TimelinePlot {
    private static final int MAX_POINTS = 300;

    private final Timeline timeline;
    private final List<Timeline.Second> seconds;
    private final int binSeconds;

    private TimelinePlot(Timeline timeline) {
        this.timeline = timeline;
        this.seconds = timeline.seconds();
        this.binSeconds = Math.max(1, (seconds.size() + MAX_POINTS - 1) / MAX_POINTS);
    }

    static void write(Timeline timeline, List<InjectedFault> faults, Path file) throws IOException {
        Files.writeString(file, new TimelinePlot(timeline).draw(faults));
    }

    private String draw(List<InjectedFault> faults) {
        List<LaneChart.Lane> lanes = faults.stream()
                .map(InjectedFault::kind)
                .distinct()
                .sorted()
                .map(kind -> new LaneChart.Lane(
                        kind.label(),
                        faults.stream()
                                .filter(injected -> injected.kind() == kind)
                                .map(injected -> new LaneChart.Mark(
                                        timeline.at(injected.fault().fromNanos()),
                                        timeline.at(injected.fault().toNanos()),
                                        kind.lane().ordinal()))
                                .toList()))
                .toList();
        List<String> kinds = Stream.of(FaultKind.Lane.values())
                .map(lane -> lane.name().toLowerCase(Locale.ROOT).replace('_', ' '))
                .toList();
        Series acknowledged =
                series("acknowledged", Timeline.Second::acknowledged, DoubleSummaryStatistics::getAverage);
        Series failed = series("failed", Timeline.Second::failed, DoubleSummaryStatistics::getAverage);
        Series p99 = series("p99", Timeline.Second::p99Millis, DoubleSummaryStatistics::getMax);
        return new LaneChart(
                        "Throughput, latency and faults",
                        "seconds",
                        0,
                        p99.x().isEmpty() ? 1 : p99.x().getLast(),
                        kinds,
                        lanes)
                .svg(
                        LineChart.of(
                                "Throughput, mean of " + binSeconds + " s",
                                "seconds",
                                "op/s",
                                List.of(acknowledged, failed)),
                        LineChart.of("Latency, worst second of " + binSeconds + " s", "seconds", "ms", List.of(p99)));
    }

    private Series series(
            String name, ToDoubleFunction<Timeline.Second> value, ToDoubleFunction<DoubleSummaryStatistics> summary) {
        List<List<Timeline.Second>> bins = Lists.partition(seconds, binSeconds);
        return new Series(
                name,
                IntStream.range(0, bins.size())
                        .mapToObj(bin -> (double) bin * binSeconds)
                        .toList(),
                bins.stream()
                        .map(bin -> summary.applyAsDouble(
                                bin.stream().mapToDouble(value).summaryStatistics()))
                        .toList());
    }
}
