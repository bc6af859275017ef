/**
 * The sorted index from a key to the log location and metadata of its newest record.
 *
 * <p>The index is a cache of the log. Its file is trusted only after a graceful shutdown; otherwise the store rebuilds
 * it. Each core loop owns one {@link io.kvcluster.node.storage.index.Index} and is its only caller.
 *
 * <p>{@link io.kvcluster.node.storage.index.IndexFactory} selects the implementation: {@code CachedIndex} in front of
 * {@code MapDbIndex} in production, {@code HeapIndex} in tests and simulations.
 *
 * <p>This package does not depend on its parent package, and it is the only one that imports MapDB.
 */
@NullMarked
package io.kvcluster.node.storage.index;

import org.jspecify.annotations.NullMarked;
