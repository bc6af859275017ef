/**
 * Experiment mode: injects clock, network and disk faults into a running node, so that chaos tests exercise the
 * production classes (ADR 13).
 *
 * <p>{@link io.kvcluster.node.seams.experiment.Experiment} polls a fault file on one loop and wraps the node's clock,
 * transport and disk; the wrappers read an immutable snapshot of the faults. The mode is enabled only if the node's
 * environment names a fault file at startup; otherwise nothing is wrapped. The file is the only control: no client,
 * peer or operator API can inject a fault.
 */
@NullMarked
package io.kvcluster.node.seams.experiment;

import org.jspecify.annotations.NullMarked;
