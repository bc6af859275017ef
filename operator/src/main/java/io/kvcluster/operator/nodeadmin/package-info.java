/**
 * The operator's client for storage nodes, and the only package that uses gRPC and the admin protocol.
 *
 * <p>{@link io.kvcluster.operator.nodeadmin.NodeAdmin} keeps a status stream to each pod and pushes rings. Other
 * packages see a node through {@link io.kvcluster.operator.nodeadmin.NodeReport} and {@link
 * io.kvcluster.operator.nodeadmin.Liveness}. One thread owns all streams and publishes immutable states.
 */
@NullMarked
package io.kvcluster.operator.nodeadmin;

import org.jspecify.annotations.NullMarked;
