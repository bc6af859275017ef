/**
 * Object storage, in place of etcd: an in-memory map, a journal on disk, revisions, and a bounded history for watches.
 *
 * <p>One thread of {@link io.kvcluster.kubeapi.store.ObjectStore} runs all transactions. A write is acknowledged and
 * visible to watches only after it has been synced to disk.
 */
@NullMarked
package io.kvcluster.kubeapi.store;

import org.jspecify.annotations.NullMarked;
