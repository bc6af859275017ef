/**
 * The change feed, and the watches that it serves (ADR 34). Replicas report which keys changed. The feed then reads each
 * key at level quorum and delivers the result, so that consumers see only committed states, in order.
 *
 * <p>Package {@code feed.journal} is the replica's side. This package is the consumer's side:
 *
 * <ul>
 *   <li>{@link io.kvcluster.node.feed.Watches} accepts watches. A {@link io.kvcluster.node.feed.Watch} turns the results of
 *       its {@link io.kvcluster.node.feed.Feed} into events and tokens.
 *   <li>A {@link io.kvcluster.node.feed.PartitionScan} obtains a journal position from each replica of a partition, and reports
 *       the keys that changed before it.
 *   <li>A {@link io.kvcluster.node.feed.MemberPoller} follows one member's journal from those positions.
 *   <li>{@link io.kvcluster.node.feed.ExpiryTimers} reports keys when they expire, because an expiry writes no record.
 *   <li>{@link io.kvcluster.node.feed.KeyReads} reads and delivers the reported keys.
 *   <li>{@link io.kvcluster.node.feed.Rounds} determines when a feed has caught up, and when it has stalled.
 * </ul>
 *
 * <p>The invariant of a position: every state that the replica held at that position has been delivered, or a later one has.
 *
 * <p>Each feed is confined to one core loop.
 */
@NullMarked
package io.kvcluster.node.feed;

import org.jspecify.annotations.NullMarked;
