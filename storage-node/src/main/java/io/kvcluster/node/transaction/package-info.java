/**
 * Runs transactions on the leaders of the Raft groups (ADRs 46 to 48), and keeps the receipts of idempotency keys (ADR 54).
 * <ul>
 * <li>{@link io.kvcluster.node.transaction.Transactions} is the entry point, and {@link io.kvcluster.node.transaction.LeaderTerm}
 * holds what one leader knows during one term.
 * <li>{@link io.kvcluster.node.transaction.LeaderTransaction} runs a transaction in its home partition, and
 * {@link io.kvcluster.node.transaction.Decisions} delivers the outcome to the others.
 * <li>{@link io.kvcluster.node.transaction.Participant} locks and writes keys for a home in another log, and
 * {@link io.kvcluster.node.transaction.LocalLock} holds them for a home in the same log.
 * {@link io.kvcluster.node.transaction.Slots} stores locks and decisions as records.
 * <li>{@link io.kvcluster.node.transaction.Claim} binds an idempotency key to one request, and
 * {@link io.kvcluster.node.transaction.Receipt} stores that request's result.
 * </ul>
 *
 * <p>This package uses a group through {@link io.kvcluster.node.consensus.TermLog}, and the group calls it only through
 * {@link io.kvcluster.node.consensus.KeyGate}.
 */
@NullMarked
package io.kvcluster.node.transaction;

import org.jspecify.annotations.NullMarked;
