/**
 * The storage node. This package wires the subpackages together in startup order: {@link io.kvcluster.node.NodeCore}
 * builds the store, ring and data plane, and {@link io.kvcluster.node.Node} adds the servers and telemetry.
 * ARCHITECTURE.md lists the subpackages and the imports that each may use.
 */
@NullMarked
package io.kvcluster.node;

import org.jspecify.annotations.NullMarked;
