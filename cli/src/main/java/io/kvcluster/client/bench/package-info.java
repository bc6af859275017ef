/**
 * The load generator of {@code kv bench}. {@link io.kvcluster.client.bench.Bench} executes a {@link
 * io.kvcluster.client.bench.BenchPlan} and returns a {@link io.kvcluster.client.bench.BenchResult}.
 *
 * <p>A closed loop keeps a fixed number of operations in flight. An open loop starts operations at a fixed rate and
 * measures latency from their scheduled start. Latencies include retries. They are recorded on the client's network
 * threads and collected by the thread that runs the benchmark.
 */
@NullMarked
package io.kvcluster.client.bench;

import org.jspecify.annotations.NullMarked;
