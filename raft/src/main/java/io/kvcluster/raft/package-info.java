/**
 * The Raft protocol for one group of replicas, as a state machine without clock, threads, disk or network. {@link
 * io.kvcluster.raft.Raft#step} takes one {@link io.kvcluster.raft.Event} and returns the {@link
 * io.kvcluster.raft.Effect}s that the host must execute, in order.
 *
 * <p>The host writes each {@link io.kvcluster.raft.Effect.Persist} to its log and reports {@link
 * io.kvcluster.raft.Event.Persisted} when the write is durable. The core holds back messages that depend on durable
 * state, so the host can send every message immediately. The core knows only the index, term and size of an entry; the
 * host attaches the payload.
 *
 * <p>Differences from published Raft (Ongaro, 2014):
 * <ul>
 * <li>The ring defines the membership, so the log has no configuration entries. A term starts with the ring epoch, so
 * no quorum mixes two rings.
 * <li>While the membership changes, every quorum must be reached in both the old and the new voter set.
 * <li>A replica that lost data is <em>incomplete</em> until a leader restores it. It does not campaign, and its vote
 * does not prove that a candidate is up to date (ADR 30).
 * <li>There are no snapshots. The host transfers state by copying records.
 * </ul>
 */
@NullMarked
package io.kvcluster.raft;

import org.jspecify.annotations.NullMarked;
