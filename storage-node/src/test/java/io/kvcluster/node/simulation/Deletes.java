package io.kvcluster.node.simulation;

import java.util.List;

/** Determines the version that a read of one key observed. An absent key counts as the version of its delete. */
final class Deletes {
    private final List<SimOperation> operations;

    Deletes(List<SimOperation> operations) {
        this.operations = operations;
    }

    /** The greatest version that a read may have seen. */
    long seenBy(SimOperation read) {
        return read.newestVersion() > 0 ? read.newestVersion() : newestDelete(read);
    }

    /**
     * Returns the greatest version of a delete that the read may have observed. Unbounded if the outcome of such a
     * delete is unknown.
     */
    private long newestDelete(SimOperation read) {
        long newest = 0;
        for (SimOperation delete : operations) {
            if (delete.isDelete() && delete.mayHaveHappened() && delete.invoked < read.completed) {
                newest = Math.max(newest, delete.acknowledged() ? delete.version() : Long.MAX_VALUE);
            }
        }
        return newest;
    }
}
