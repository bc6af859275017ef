package io.kvcluster.e2e.soak;

import io.kvcluster.client.plot.LaneChart;
import io.kvcluster.client.plot.LineChart;
import io.kvcluster.client.plot.Series;
import io.kvcluster.e2e.cluster.Metrics;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.traffic.FaultInterval;
import io.kvcluster.e2e.traffic.TrafficReport;
import io.kvcluster.history.History;
import io.kvcluster.history.Operation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The resources of a cluster over time. */
final class Samples {
    private static final double MIB = 1 << 20;

    private record Point(double minutes, double value) {}

    private final long beginNanos = System.nanoTime();
    private final Map<Resource, Map<String, List<Point>>> points = new EnumMap<>(Resource.class);

    private double minutes(long nanos) {
        return (nanos - beginNanos) / 60e9;
    }

    private void add(Resource resource, String name, long nanos, double value) {
        points.computeIfAbsent(resource, _ -> new TreeMap<>())
                .computeIfAbsent(name, _ -> new ArrayList<>())
                .add(new Point(minutes(nanos), value));
    }

    void addNode(NodeClient node) {
        long now = System.nanoTime();
        Metrics page = node.metrics();
        add(Resource.RSS, node.name(), now, page.value("process_resident_memory_bytes") / MIB);
        add(
                Resource.DISK,
                node.name(),
                now,
                (page.value("kvstore_log_bytes") + page.value("kvstore_index_bytes")) / MIB);
        add(Resource.FILES, node.name(), now, page.value("process_open_fds"));
        add(Resource.THREADS, node.name(), now, page.value("jvm_threads_current"));
    }

    void addLiveHeap(String pod, long bytes) {
        add(Resource.HEAP, pod, System.nanoTime(), bytes / MIB);
    }

    void addArchive(Map<String, Long> objects) {
        add(
                Resource.ARCHIVE,
                "all objects",
                System.nanoTime(),
                objects.values().stream().mapToLong(size -> size).sum() / MIB);
    }

    /** Adds one point for the operations that ended in each interval. */
    void addLatency(String name, History history, Duration interval) {
        history.operations().stream()
                .collect(Collectors.groupingBy(
                        (Operation operation) -> (operation.completedNanos() - beginNanos) / interval.toNanos(),
                        TreeMap::new,
                        Collectors.toList()))
                .forEach((index, operations) -> add(
                        Resource.P99,
                        name,
                        beginNanos + index * interval.toNanos(),
                        new TrafficReport(new History(operations)).percentileMicros(99) / 1e3));
    }

    private List<Series> series(Resource resource) {
        return points.getOrDefault(resource, Map.of()).entrySet().stream()
                .map(each -> new Series(
                        each.getKey(),
                        each.getValue().stream().map(Point::minutes).toList(),
                        each.getValue().stream().map(Point::value).toList()))
                .toList();
    }

    List<String> growth() {
        return Stream.of(Resource.values())
                .flatMap(resource -> series(resource).stream().flatMap(series -> resource.growth(series).stream()))
                .toList();
    }

    /** Writes soak.svg, and returns a table of the levels. */
    String report(List<FaultInterval> faults, Path folder) throws IOException {
        List<LaneChart.Mark> marks = faults.stream()
                .map(fault -> new LaneChart.Mark(minutes(fault.fromNanos()), minutes(fault.toNanos()), 0))
                .toList();
        Files.writeString(
                Files.createDirectories(folder).resolve("soak.svg"),
                new LaneChart(
                                "Resources under continuous load",
                                "minutes",
                                0,
                                series(Resource.ARCHIVE).getFirst().x().getLast(),
                                List.of("fault"),
                                List.of(new LaneChart.Lane("faults", marks)))
                        .svg(Stream.of(Resource.values())
                                .map(resource ->
                                        LineChart.of(resource.title, "minutes", resource.unit, series(resource)))
                                .toArray(LineChart[]::new)));
        StringBuilder table = new StringBuilder("| Resource | Of | Second third | Last third |\n|---|---|---|---|\n");
        for (Resource resource : Resource.values()) {
            series(resource)
                    .forEach(series -> table.append(String.format(
                            Locale.ROOT,
                            "| %s, %s | %s | %.0f | %.0f |%n",
                            resource.title,
                            resource.unit,
                            series.name(),
                            resource.level(series, 1),
                            resource.level(series, 2))));
        }
        return table.toString();
    }
}
