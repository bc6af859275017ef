package io.kvcluster.node.storage.index;

/** Creates the indexes of a store. */
public interface IndexFactory {
    /** Returns the production factory, with this heap budget for each index. */
    static IndexFactory withHeap(long heapBytes) {
        // A memtable is frozen at 125% of its size, and two of those must fit.
        return of(Math.min(RunIndex.MAX_MEMTABLE_BYTES, heapBytes * 36 / 100), heapBytes);
    }

    /**
     * Returns a factory with explicit sizes.
     *
     * @param memtableBytes the size at which a memtable is due for a checkpoint
     * @param heapBytes the total size of the memtables at which the index is full
     */
    static IndexFactory of(long memtableBytes, long heapBytes) {
        return (host, runs) -> new RunIndex(host, runs, memtableBytes, heapBytes);
    }

    /** Returns an index with the content of these runs. The caller must still release them. */
    Index create(Index.Host host, RunSet runs);
}
