/**
 * Writes snapshots and a log of changes to an archive (ADR 35), and restores from it (ADR 36). {@code Backups} is the
 * entry point.
 *
 * <ul>
 *   <li>Archiving: {@code Archiver} decides which partitions this node archives. For each, a {@code SnapshotWriter}
 *       starts a {@code Chain}, or {@code ChainHeads} finds one to continue. {@code LogSealer} builds the log objects. {@code ArchiveQueue} uploads the objects in
 *       order, and pauses the feeds if it falls behind.
 *   <li>Format: {@code ArchiveLayout}, {@code ObjectFormat}, {@code Chunk}, {@code Snapshot} and
 *       {@code BackupManifest}. {@code ClusterArchive} lists and opens the objects.
 *   <li>Reading: {@code PointSearch} finds the recovery points of a time, {@code RestorePlan} fixes them, and
 *       {@code PlanWalk} reads their records.
 *   <li>Restoring: {@code RestorePlanner} builds the plan, and {@code Restore} imports this node's share with a
 *       {@code PartitionLoader}.
 *   <li>Undo: {@code ArchiveReads} sends a client the {@code ArchivePages} of a key or a prefix.
 *   <li>Maintenance: {@code BackupJob} verifies a backup, and {@code Retention} deletes old objects.
 * </ul>
 */
@NullMarked
package io.kvcluster.node.backup;

import org.jspecify.annotations.NullMarked;
