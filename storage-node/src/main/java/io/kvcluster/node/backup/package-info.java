/**
 * Writes snapshots and a log of changes to an archive, and reads recovery points from it (ADR 35).
 *
 * <ul>
 *   <li>{@code Archiver} decides which partitions this node archives. For each, a {@code SnapshotWriter} starts a
 *       {@code Chain}, or {@code ChainHeads} finds one to continue.
 *   <li>{@code ArchiveQueue} uploads the objects in order, and pauses the feeds if it falls behind.
 *   <li>{@code ArchiveLayout}, {@code ObjectFormat}, {@code Chunk} and {@code Snapshot} define the archive format.
 *   <li>{@code RecoveryPoint} finds and reads the state of a partition at a given time.
 * </ul>
 */
@NullMarked
package io.kvcluster.node.backup;

import org.jspecify.annotations.NullMarked;
