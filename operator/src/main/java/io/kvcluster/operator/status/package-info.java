/**
 * Computes the KvCluster status. {@link io.kvcluster.operator.status.StatusCalculator} derives it, without I/O, from an
 * observation and the plan's waits, and is the only source of conditions and blockedBy.
 *
 * <p>Timestamps record transitions, so the status of a settled cluster is identical in every reconciliation.
 */
@NullMarked
package io.kvcluster.operator.status;

import org.jspecify.annotations.NullMarked;
