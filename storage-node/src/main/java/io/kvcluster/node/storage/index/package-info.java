/**
 * The sorted index from a key to the log location and metadata of its newest record.
 *
 * <p>The index is derived from the log, and the store can rebuild it. Each core loop owns one {@link
 * io.kvcluster.node.storage.index.Index}. {@code RunIndex} keeps recent changes in a {@code Memtable} and flushes them
 * to immutable {@code Run} files, whose {@code Block}s are MapDB sorted tables with Bloom filters.
 *
 * <p>This package does not depend on its parent package, and it is the only one that imports MapDB.
 */
@NullMarked
package io.kvcluster.node.storage.index;

import org.jspecify.annotations.NullMarked;
