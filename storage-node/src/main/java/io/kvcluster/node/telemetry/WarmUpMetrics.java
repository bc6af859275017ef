package io.kvcluster.node.telemetry;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.util.List;

/** The state and the result of the node's warm-up. */
public final class WarmUpMetrics {
    private final Gauge running;
    private final Gauge seconds;
    private final Counter ended;

    WarmUpMetrics(PrometheusRegistry registry) {
        running = Gauge.builder()
                .name("kvstore_warming_up")
                .help("1 from the start of the node until its warm-up ends")
                .register(registry);
        seconds = Gauge.builder()
                .name("kvstore_warm_up_seconds")
                .help("Duration of the warm-up, or 0 until it has ended")
                .register(registry);
        ended = Counter.builder()
                .name("kvstore_warm_ups_total")
                .help("Ended warm-ups by result")
                .labelNames("result")
                .register(registry);
    }

    public void init(boolean enabled, List<String> results) {
        running.set(enabled ? 1 : 0);
        results.forEach(ended::initLabelValues);
    }

    public void ended(String result, Duration duration) {
        seconds.set(duration.toMillis() / 1000.0);
        ended.labelValues(result).inc();
        running.set(0);
    }
}
