package io.kvcluster.node.telemetry;

import io.kvcluster.node.repair.RepairEvents.SessionOutcome;
import io.prometheus.metrics.core.datapoints.CounterDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.Locale;

/** Metrics of anti-entropy repair, hinted handoff and scrubs. Thread-safe. */
public final class RepairMetrics {
    /** Values of the {@code event} label of the hint counter. */
    public enum Hint {
        STORED,
        REPLAYED,
        DROPPED
    }

    private final CounterDataPoint[] hints = new CounterDataPoint[Hint.values().length];
    private final CounterDataPoint[] exchanges = new CounterDataPoint[SessionOutcome.values().length];
    private final Counter keys;
    private final Counter bytes;
    private final Counter tombstones;
    private final Counter losses;
    private final Counter corrupt;
    private final Counter scrubbedRecords;
    private final Counter scrubbedBytes;

    RepairMetrics(PrometheusRegistry registry) {
        Counter ofHints = counter(
                registry, "kvstore_hint_events_total", "Hints stored, replayed or dropped by hinted handoff", "event");
        for (Hint hint : Hint.values()) {
            hints[hint.ordinal()] = ofHints.labelValues(hint.name().toLowerCase(Locale.ROOT));
        }
        Counter ofExchanges = counter(
                registry,
                "kvstore_exchanges_total",
                "Anti-entropy repair sessions initiated by this node, by result",
                "result");
        for (SessionOutcome end : SessionOutcome.values()) {
            exchanges[end.ordinal()] = ofExchanges.labelValues(end.name().toLowerCase(Locale.ROOT));
        }
        keys = counter(registry, "kvstore_repaired_keys_total", "Keys sent or received by anti-entropy repair");
        bytes = counter(
                registry,
                "kvstore_repair_bytes_total",
                "Bytes sent or received by anti-entropy repair and hint replay");
        tombstones = counter(
                registry, "kvstore_tombstones_collected_total", "Deleted keys whose tombstones were garbage-collected");
        losses = counter(
                registry,
                "kvstore_possible_losses_total",
                "Possible data losses: suspect replicas repaired from too few peers, and corrupt records that no other replica held");
        corrupt = counter(registry, "kvstore_corrupt_records_repaired_total", "Corrupt records restored by repair");
        scrubbedRecords = counter(registry, "kvstore_scrubbed_records_total", "Records verified on disk by scrubs");
        scrubbedBytes = counter(registry, "kvstore_scrubbed_bytes_total", "Bytes verified on disk by scrubs");
    }

    private static Counter counter(PrometheusRegistry registry, String name, String help, String... labels) {
        return Counter.builder()
                .name(name)
                .help(help)
                .labelNames(labels)
                .withoutExemplars()
                .register(registry);
    }

    public void hint(Hint event) {
        hints[event.ordinal()].inc();
    }

    public void sessionCompleted(SessionOutcome end) {
        exchanges[end.ordinal()].inc();
    }

    public void keyRepaired() {
        keys.inc();
    }

    public void bytesMoved(int moved) {
        bytes.inc(moved);
    }

    public void tombstonesCollected(int collected) {
        tombstones.inc(collected);
    }

    public void possibleLoss() {
        losses.inc();
    }

    public void corruptRecordRepaired() {
        corrupt.inc();
    }

    public void scrubbed(int records, long read) {
        scrubbedRecords.inc(records);
        scrubbedBytes.inc(read);
    }

    public Totals totals() {
        return new Totals(
                of(hints[Hint.REPLAYED.ordinal()]),
                of(exchanges[SessionOutcome.EQUAL.ordinal()]),
                of(exchanges[SessionOutcome.REPAIRED.ordinal()]),
                of(exchanges[SessionOutcome.FAILED.ordinal()]),
                (long) keys.get(),
                (long) bytes.get(),
                (long) corrupt.get(),
                (long) losses.get());
    }

    private static long of(CounterDataPoint counter) {
        return (long) counter.get();
    }

    /** Counter values since process start. */
    public record Totals(
            long hintsReplayed,
            long exchangesEqual,
            long exchangesRepaired,
            long exchangesFailed,
            long keysRepaired,
            long bytesMoved,
            long corruptRepaired,
            long possibleLosses) {}
}
