package io.kvcluster.comparison.watch;

import io.kvcluster.comparison.watch.TimedWrites.Timing;
import java.util.ArrayList;
import java.util.List;

/** Measures the delay of events in kvcluster and etcd, in alternating rounds. */
final class LatencyPart {
    private static final int ROUNDS = 4;
    private static final int TARGET_P99_MILLIS = 50;

    private LatencyPart() {}

    /** @param seconds duration of the measurement per store; half as long a warm-up precedes it */
    static Section run(Store kvcluster, Store etcd, double seconds) throws Exception {
        TimedWrites kvLoad = new TimedWrites(kvcluster);
        TimedWrites etcdLoad = new TimedWrites(etcd);
        List<Timing> kvTimings = new ArrayList<>();
        List<Timing> etcdTimings = new ArrayList<>();
        try (Store.Watch _ = kvcluster.watch(Keys.PREFIX, kvLoad);
                Store.Watch _ = etcd.watch(Keys.PREFIX, etcdLoad)) {
            etcdLoad.run(seconds / 2);
            kvLoad.run(seconds / 2);
            for (int round = 0; round < ROUNDS; round++) {
                etcdTimings.addAll(etcdLoad.run(seconds / ROUNDS));
                kvTimings.addAll(kvLoad.run(seconds / ROUNDS));
            }
        }
        Section section = new Section().add("""
                ## Event latency

                The load starts %,d writes per second on a fixed schedule and cycles through the keys. One watch covers
                their prefix. Each write is matched with the first event that has its version or a later one; a missing
                event fails the run. An event that precedes the acknowledgement counts as 0. The start of a write is its
                scheduled time. kvcluster and a three-member etcd alternate in %d rounds, with %,d writes each in total.

                | store | interval | p50, ms | p99, ms | max, ms |
                |---|---|---|---|---|
                """, TimedWrites.WRITES_PER_SECOND, ROUNDS, kvTimings.size());
        addRows(section, "kvcluster", kvTimings);
        addRows(section, "etcd", etcdTimings);
        double p99 = Sample.of(kvTimings, Timing::millisFromAcknowledgement).percentile(99);
        return section.add(
                "\nTarget: a p99 of at most %d ms from acknowledgement to event, %s.\n",
                TARGET_P99_MILLIS, Section.verdict(p99 <= TARGET_P99_MILLIS));
    }

    private static void addRows(Section section, String store, List<Timing> timings) {
        addRow(section, store, "acknowledgement to event", Sample.of(timings, Timing::millisFromAcknowledgement));
        addRow(section, store, "start to event", Sample.of(timings, Timing::millisFromStart));
        addRow(section, store, "start to acknowledgement", Sample.of(timings, Timing::writeMillis));
    }

    private static void addRow(Section section, String store, String interval, Sample millis) {
        section.add(
                "| %s | %s | %.1f | %.1f | %.1f |\n",
                store, interval, millis.median(), millis.percentile(99), millis.max());
    }
}
