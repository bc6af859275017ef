/**
 * The operator's read-only HTTP API: health, metrics, cluster state and the web console. {@code openapi.json} specifies
 * every response.
 *
 * <p>{@link io.kvcluster.operator.console.ClusterViews} combines the latest reconciliation results with live node
 * states. Only the leader serves cluster state, and each response includes the time of its observation. Each request
 * runs on a virtual thread.
 *
 * <p>The charts come from {@code TrafficMonitor}, which samples the nodes' metrics while the console shows a cluster.
 */
@NullMarked
package io.kvcluster.operator.console;

import org.jspecify.annotations.NullMarked;
