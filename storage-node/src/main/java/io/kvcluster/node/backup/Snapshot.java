package io.kvcluster.node.backup;

/**
 * The manifest of a snapshot, which is uploaded after its parts.
 *
 * @param preceding the log object with the last chunk before the snapshot began; empty if the snapshot starts the chain
 * @param previous the chain's previous snapshot; empty if there is none
 * @param bytes the size of the records before compression
 */
record Snapshot(
        int partition,
        String preceding,
        String previous,
        long endMillis,
        String conflictResolution,
        int parts,
        long bytes) {}
