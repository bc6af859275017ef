/**
 * The {@code kv bench} command. {@link io.kvcluster.client.cli.bench.BenchCommand} parses the options and runs the load
 * generator in {@code io.kvcluster.client.bench}. The other classes render the results as text, JSON, HTML and SVG.
 *
 * <p>The progress line is updated by a timer thread. All other code runs on the main thread.
 */
@NullMarked
package io.kvcluster.client.cli.bench;

import org.jspecify.annotations.NullMarked;
