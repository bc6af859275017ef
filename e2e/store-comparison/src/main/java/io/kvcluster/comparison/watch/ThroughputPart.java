package io.kvcluster.comparison.watch;

import io.kvcluster.comparison.watch.LoadedCluster.Round;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/** Measures write throughput with and without watches, in alternating rounds. */
final class ThroughputPart {
    private final Map<Case, List<Round>> results = new EnumMap<>(Case.class);
    private final Map<Case, Double> backgroundCpuSeconds = new EnumMap<>(Case.class);

    private ThroughputPart() {}

    static Section run(List<LoadedCluster> clusters, int rounds, double seconds) {
        ThroughputPart part = new ThroughputPart();
        List<LoadedCluster> order = new ArrayList<>(clusters);
        Random random = new Random(1);
        for (int round = 0; round < rounds; round++) {
            Collections.shuffle(order, random); // no case always follows the compactions of the same other case
            for (LoadedCluster cluster : order) {
                part.measure(cluster, clusters, seconds);
            }
        }
        return part.report(rounds, seconds);
    }

    private void measure(LoadedCluster cluster, List<LoadedCluster> all, double seconds) {
        double before = cpuSecondsOfOthers(cluster, all);
        Round round = cluster.run(seconds);
        backgroundCpuSeconds.merge(cluster.watches(), cpuSecondsOfOthers(cluster, all) - before, Double::sum);
        results.computeIfAbsent(cluster.watches(), _ -> new ArrayList<>()).add(round);
        System.err.println(cluster.watches() + " " + round);
    }

    private static double cpuSecondsOfOthers(LoadedCluster cluster, List<LoadedCluster> all) {
        return all.stream()
                .filter(other -> other != cluster)
                .mapToDouble(other -> other.cluster().cpuSeconds())
                .sum();
    }

    private Section report(int rounds, double seconds) {
        Case baseline = results.containsKey(Case.EARLIER) ? Case.EARLIER : Case.NONE;
        Section section = new Section().add("""
                ## Write throughput

                The load keeps %d writes in flight, on uniformly chosen keys. The cases run in random order within each
                of %d rounds of %.1f s. Figures are medians of the rounds, and CPU time is that of all three nodes per
                write. The ratio compares a case with "%s" in the same round.

                | case | writes/s | p99, ms | server CPU, µs | ratio (quartiles) | target | mean ratio | background CPU |
                |---|---|---|---|---|---|---|---|
                """, SaturatingWrites.IN_FLIGHT, rounds, seconds, baseline.title);
        results.keySet().forEach(each -> addRow(section, each, baseline));
        List<Round> all = results.get(Case.ALL);
        Sample lag = Sample.of(all, Round::lagMillis);
        section.add(
                """

                The mean ratio compares all rounds together, so it includes periodic work that a median can miss.
                Background CPU is the share of one core that the other clusters used during the rounds of a case.

                A round with the watch on all keys lasts until every write is delivered. That took %.0f ms after the
                last acknowledgement (median; at most %.0f ms). The watch received %.2f events per write.
                """,
                lag.median(),
                lag.max(),
                Sample.of(all, Round::events).sum()
                        / Sample.of(all, Round::writes).sum());
        if (baseline != Case.EARLIER) {
            section.add(
                    "\nThe targets refer to a build without watches, which this run did not measure (`OTHER=DIR`).\n");
        }
        return section;
    }

    private void addRow(Section section, Case measured, Case baseline) {
        List<Round> rounds = results.get(measured);
        List<Round> base = results.get(baseline);
        section.add(
                "| %s | %,.0f | %.1f | %.0f |",
                measured.title,
                Sample.of(rounds, Round::perSecond).median(),
                Sample.of(rounds, Round::p99Millis).median(),
                Sample.of(rounds, round -> round.cpuSeconds() * 1e6 / round.writes())
                        .median());
        if (measured == baseline) {
            section.add(" | | |");
        } else {
            Sample ratios = new Sample(IntStream.range(0, rounds.size())
                    .mapToDouble(i -> rounds.get(i).perSecond() / base.get(i).perSecond()));
            section.add(
                    " %.3f (%.2f to %.2f) | %.2f, %s | %.3f |",
                    ratios.median(),
                    ratios.percentile(25),
                    ratios.percentile(75),
                    measured.target,
                    baseline == Case.EARLIER ? Section.verdict(ratios.median() >= measured.target) : "not checked",
                    meanRate(rounds) / meanRate(base));
        }
        section.add(
                " %.0f%% |\n",
                100
                        * backgroundCpuSeconds.get(measured)
                        / Sample.of(rounds, Round::seconds).sum());
    }

    private static double meanRate(List<Round> rounds) {
        return Sample.of(rounds, Round::writes).sum()
                / Sample.of(rounds, Round::seconds).sum();
    }
}
