package io.kvcluster.node.telemetry;

import io.prometheus.metrics.core.datapoints.CounterDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;

/** Metrics of read repair, conflicts and consistency violations. Thread-safe. */
public final class ReplicationMetrics {
    private static final List<String> RESOLVER_FAILURES = List.of("missing", "threw", "too_large", "too_slow", "busy");

    private final CounterDataPoint readRepairs;
    private final CounterDataPoint discarded;
    private final CounterDataPoint kept;
    private final CounterDataPoint resolved;
    private final Counter resolverFailures;
    private final CounterDataPoint siblingWarnings;
    private final CounterDataPoint discardedWrites;
    private final CounterDataPoint[] violations = new CounterDataPoint[ConsistencyViolation.values().length];

    ReplicationMetrics(PrometheusRegistry registry) {
        readRepairs = Counter.builder()
                .name("kvstore_read_repair_total")
                .help("Replicas updated by read repair")
                .withoutExemplars()
                .register(registry);
        Counter conflicts = Counter.builder()
                .name("kvstore_conflicts_total")
                .help("Concurrent values of a key, by conflict resolution result")
                .labelNames("resolution")
                .withoutExemplars()
                .register(registry);
        discarded = conflicts.labelValues("discarded");
        kept = conflicts.labelValues("kept");
        resolved = conflicts.labelValues("resolved");
        resolverFailures = Counter.builder()
                .name("kvstore_resolver_failures_total")
                .help("Custom resolver calls that failed, leaving the values as siblings")
                .labelNames("reason")
                .withoutExemplars()
                .register(registry);
        RESOLVER_FAILURES.forEach(resolverFailures::labelValues);
        siblingWarnings = Counter.builder()
                .name("kvstore_sibling_warnings_total")
                .help("Client writes that left a key with many siblings")
                .withoutExemplars()
                .register(registry);
        discardedWrites = Counter.builder()
                .name("kvstore_writes_discarded_total")
                .help("Writes that lost to an older value because a Raft group owned the key")
                .withoutExemplars()
                .register(registry);
        Counter broken = Counter.builder()
                .name("kvstore_consistency_violations_total")
                .help("Consistency violations detected by this node, by kind")
                .labelNames("kind")
                .withoutExemplars()
                .register(registry);
        for (ConsistencyViolation kind : ConsistencyViolation.values()) {
            violations[kind.ordinal()] = broken.labelValues(OperationMetrics.label(kind));
        }
    }

    /** Counts replicas updated by read repair. */
    public void readRepaired(int replicas) {
        readRepairs.inc(replicas);
    }

    public void writeDiscarded() {
        discardedWrites.inc();
    }

    /** Counts concurrent values discarded by last-writer-wins. */
    public void conflictDiscarded(int siblings) {
        discarded.inc(siblings);
    }

    /** Counts concurrent values kept as siblings. */
    public void conflictKept(int siblings) {
        kept.inc(siblings);
    }

    /** Counts concurrent values merged by a custom resolver. */
    public void conflictResolved(int values) {
        resolved.inc(values);
    }

    /** @param reason one of missing, threw, too_large, too_slow, busy */
    public void resolverFailed(String reason) {
        resolverFailures.labelValues(reason).inc();
    }

    public void manySiblings() {
        siblingWarnings.inc();
    }

    public void recordViolation(ConsistencyViolation kind) {
        violations[kind.ordinal()].inc();
    }
}
