package io.kvcluster.node.storage.index;

import io.kvcluster.node.seams.FileDisk;
import java.util.Set;

/** Creates the indexes of a store. File names are relative to the data directory. */
public interface IndexFactory {
    /**
     * Returns a factory for persistent MapDB indexes.
     *
     * @param heapBytes heap budget for the cached entries of each index
     * @param loops number of core loops, whose indexes share the space reserved for growth
     */
    static IndexFactory mapDb(FileDisk disk, long heapBytes, int loops) {
        return new MapDbIndex.Factory(disk, CachedIndex.Bounds.of(heapBytes), loops);
    }

    /** Returns a MapDB factory for a store with one core loop. */
    static IndexFactory mapDb(FileDisk disk, long heapBytes) {
        return mapDb(disk, heapBytes, 1);
    }

    /** Returns the disk space that the next growth of the MapDB files of all core loops may need. */
    static long mapDbGrowthBytes(int loops) {
        return MapDbIndex.growthBytes(loops);
    }

    /**
     * Returns a factory for in-memory indexes, which are rebuilt at each start. Used in simulations and as a reference
     * in tests.
     */
    static IndexFactory heap() {
        return new HeapIndex.Factory();
    }

    /** Returns true if {@link #open} can reopen an index that an earlier process wrote. */
    boolean isPersistent();

    /** Creates an empty index. The file must not exist. */
    Index create(String file);

    /**
     * Opens an index that was closed gracefully and holds these partitions. If the file is damaged, this may throw
     * anything or never return.
     */
    Index open(String file, Set<Integer> partitions);
}
