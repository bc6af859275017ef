/**
 * The replica's side of the change feed (ADR 34). {@link io.kvcluster.node.feed.journal.JournalService} serves three requests,
 * from peers and from local feeds: a scan of the index, a long poll of the journal, and a read of a reported key.
 *
 * <p>Each core loop has one {@link io.kvcluster.node.feed.journal.ChangeJournal} for its partitions. Journals are in memory,
 * and exist only while feeds use them.
 */
@NullMarked
package io.kvcluster.node.feed.journal;

import org.jspecify.annotations.NullMarked;
