/**
 * A segmented append-only log with group commit, crash recovery, segment index files and compaction. The log does not
 * interpret the payloads of its entries.
 *
 * <p>An append takes this path:
 * <ol>
 * <li>{@link io.kvcluster.node.storage.log.Log#append} queues the entry from any thread.
 * <li>{@link io.kvcluster.node.storage.log.LogWriter} runs on the log loop. It handles segment rotation and a full
 * disk.
 * <li>{@link io.kvcluster.node.storage.log.CommitBatchWriter} assigns log sequence numbers (LSNs) to the queued entries and
 * writes them as one <em>commit batch</em>, with one fsync.
 * <li>The entry's callback runs on the event loop that the entry names as its owner.
 * </ol>
 *
 * <p>A component that stores data in the log is a <em>log user</em>. It defines its {@link
 * io.kvcluster.node.storage.log.EntryType}s, appends {@link io.kvcluster.node.storage.log.LogEntry} objects and reads
 * them by location or by segment. It also implements {@link io.kvcluster.node.storage.log.LogUser}, so that compaction
 * can <em>relocate</em> its live entries: append them again before their segment is deleted.
 *
 * <p>One thread, the log loop, writes the log and owns its state. Workers read and create files. The on-disk format is
 * described in docs/development/formats.md.
 */
@NullMarked
package io.kvcluster.node.storage.log;

import org.jspecify.annotations.NullMarked;
