/**
 * Metrics, tracing and logging.
 *
 * <p>Counters resolve their label values once, so recording an event is an addition without a lookup. Gauges are read
 * from published snapshots on each scrape. {@link io.kvcluster.node.telemetry.OperationTelemetry} and {@link
 * io.kvcluster.node.telemetry.RepairTelemetry} implement the event listeners of the other packages. A test checks that
 * docs/reference/metrics.md lists every metric.
 */
@NullMarked
package io.kvcluster.node.telemetry;

import org.jspecify.annotations.NullMarked;
