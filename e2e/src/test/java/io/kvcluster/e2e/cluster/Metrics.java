package io.kvcluster.e2e.cluster;

import java.util.List;
import java.util.stream.Stream;

/** One response of a node's {@code /metrics}. */
public record Metrics(List<String> lines) {
    /** Keeps the series that have all of these labels. */
    public Metrics containing(String... labels) {
        return new Metrics(lines.stream()
                .filter(line -> Stream.of(labels).allMatch(line::contains))
                .toList());
    }

    /** Returns the value of each series whose name and labels start with the prefix. */
    public List<Double> startingWith(String prefix) {
        return lines.stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> Double.valueOf(line.substring(line.lastIndexOf(' ') + 1)))
                .toList();
    }

    /** Returns the values of a metric, one for each set of labels. */
    public List<Double> named(String name) {
        List<Double> unlabelled = startingWith(name + " ");
        return unlabelled.isEmpty() ? startingWith(name + "{") : unlabelled;
    }

    /** Returns the value of a metric that has one series. */
    public double value(String name) {
        List<Double> values = named(name);
        if (values.size() != 1) {
            throw new AssertionError("the node reports " + values + " for " + name + ", but one value is expected");
        }
        return values.getFirst();
    }
}
