/**
 * Makes a new JVM fast before it takes clients (ADR 51).
 *
 * <p>{@link io.kvcluster.node.warmup.WarmUp} decides when the node takes clients. Until then, a {@link
 * io.kvcluster.node.warmup.WarmUpRun} sends every kind of request to a {@link io.kvcluster.node.warmup.ScratchCluster}:
 * three temporary nodes in this process, which share only the compiled code with the real node. {@link
 * io.kvcluster.node.warmup.Training} runs the same workload to build the image's AOT cache.
 */
@NullMarked
package io.kvcluster.node.warmup;

import org.jspecify.annotations.NullMarked;
