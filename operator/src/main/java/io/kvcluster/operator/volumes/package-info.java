/**
 * PVC lifecycle decisions (ADR 23), free of I/O. {@link io.kvcluster.operator.volumes.Pvcs} finds PVCs to label,
 * resize or reclaim after their member has left. {@link io.kvcluster.operator.volumes.Reclaim} handles the PVCs of a
 * deleted cluster.
 *
 * <p>PVCs have no owner reference, so they outlive the cluster unless the reclaim policy deletes them.
 */
@NullMarked
package io.kvcluster.operator.volumes;

import org.jspecify.annotations.NullMarked;
