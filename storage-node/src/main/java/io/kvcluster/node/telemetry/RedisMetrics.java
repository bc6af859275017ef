package io.kvcluster.node.telemetry;

import io.kvcluster.node.redis.RedisStats;
import io.kvcluster.node.redis.Refusals;
import io.kvcluster.node.redis.ScriptThreads;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;

/** The metrics of the Redis port, which exist only while it is enabled. */
final class RedisMetrics {
    private RedisMetrics() {}

    static void register(RedisStats stats, ScriptThreads scripts, PrometheusRegistry registry) {
        GaugeWithCallback.builder()
                .name("kvstore_resp_connections")
                .help("Open connections to the Redis port")
                .callback(gauge -> gauge.call(stats.connections.get()))
                .register(registry);
        GaugeWithCallback.builder()
                .name("kvstore_resp_overdue_scripts")
                .help("Script threads that are still busy after the deadline of their run")
                .callback(gauge -> gauge.call(scripts.overdue()))
                .register(registry);
        CounterWithCallback.builder()
                .name("kvstore_resp_refusals_total")
                .help("Commands that Redis would have run and that this node refused")
                .labelNames("command", "cause")
                .callback(counter -> {
                    List<Refusals.Kind> kinds = List.copyOf(stats.refusals.all());
                    kinds.forEach(kind -> counter.call(kind.count(), kind.command(), kind.cause().label));
                    if (kinds.isEmpty()) { // A query can then tell no refusals from no metric.
                        counter.call(0, "other", Refusals.Cause.UNSUPPORTED.label);
                    }
                })
                .register(registry);
        CounterWithCallback.builder()
                .name("kvstore_resp_commands_total")
                .help("Redis commands that this node received")
                .labelNames("command", "outcome")
                .callback(counter -> stats.commands().forEach((command, results) -> {
                    // Most applications use few commands.
                    if (results.values().stream().anyMatch(count -> count > 0)) {
                        results.forEach(
                                (result, count) -> counter.call(count, command, OperationMetrics.label(result)));
                    }
                }))
                .register(registry);
    }
}
