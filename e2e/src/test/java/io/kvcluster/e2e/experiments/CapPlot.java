package io.kvcluster.e2e.experiments;

import io.kvcluster.client.plot.LaneChart;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.stream.Stream;

/** Plots the responses over time, with a row for each request type and side, and a mark for each request. */
final class CapPlot {
    private CapPlot() {}

    static String of(List<CapResult> results) {
        List<String> kinds = Stream.concat(
                        Stream.of(RequestSample.RequestResult.values()).map(result -> result.label),
                        Stream.of("partition"))
                .toList();
        List<LaneChart.Lane> lanes = new ArrayList<>();
        for (CapResult result : results) {
            lanes.add(new LaneChart.Lane(
                    result.name(), List.of(new LaneChart.Mark(0, result.partitionSeconds(), kinds.size() - 1))));
            for (RequestSample.Side side : RequestSample.Side.values()) {
                lanes.add(lane(result, side, true));
                lanes.add(lane(result, side, false));
            }
        }
        DoubleSummaryStatistics times = results.stream()
                .flatMap(result -> result.samples().stream())
                .mapToDouble(RequestSample::seconds)
                .summaryStatistics();
        return new LaneChart(
                        "Responses while one of three nodes is isolated",
                        "seconds since the partition began",
                        times.getMin(),
                        times.getMax(),
                        kinds,
                        lanes)
                .svg();
    }

    private static LaneChart.Lane lane(CapResult result, RequestSample.Side side, boolean write) {
        return new LaneChart.Lane(
                (write ? "– writes, " : "– reads, ") + side.label,
                result.samples().stream()
                        .filter(sample -> sample.side() == side && sample.write() == write)
                        .map(sample -> new LaneChart.Mark(
                                sample.seconds(),
                                sample.seconds(),
                                sample.answer().ordinal()))
                        .toList());
    }
}
