/**
 * Interfaces for time, randomness, threads, files and the network, with their production implementations.
 *
 * <p>The other packages reach these resources through {@link io.kvcluster.node.seams.Environment} and {@link
 * io.kvcluster.node.seams.Transport}, so that the simulation can run the same code deterministically on one
 * virtual-time queue. Mutable state is normally owned by one {@link io.kvcluster.node.seams.Loop}, which runs its tasks
 * one at a time.
 */
@NullMarked
package io.kvcluster.node.seams;

import org.jspecify.annotations.NullMarked;
