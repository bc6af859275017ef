/**
 * The input to planning and status calculation, and spec validation.
 *
 * <p>An {@link io.kvcluster.operator.observation.Observation} is an immutable snapshot of a cluster's Kubernetes
 * objects, cached or read directly, and of its node reports. Anything that could not be observed is absent, and absence
 * never allows an action.
 */
@NullMarked
package io.kvcluster.operator.observation;

import org.jspecify.annotations.NullMarked;
