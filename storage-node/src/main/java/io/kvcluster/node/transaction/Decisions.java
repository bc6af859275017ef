package io.kvcluster.node.transaction;

import io.kvcluster.node.coordinator.GroupLeaders.LeaderRefusal;
import io.kvcluster.node.coordinator.GroupLeaders.Requester;
import io.kvcluster.proto.txn.TxnAttempt;
import io.kvcluster.proto.txn.TxnFinish;
import io.kvcluster.proto.txn.TxnParticipant;
import io.kvcluster.proto.txn.TxnSlot;
import io.kvcluster.proto.txn.TxnStep;
import io.kvcluster.proto.txn.TxnStepResult.Status;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The attempts of which a leader is the home, from their first lock until their last finish. Confined to the
 * partition's loop.
 *
 * <p><b>Must</b>: a decision stays in its slot until every participant has finished. Without it, a lock counts as
 * aborted.
 */
final class Decisions {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final LeaderTerm term;
    private final Set<TxnAttempt> pending = new HashSet<>();

    /** The decisions that wait to be read from their slots. */
    private final Set<Decision> deferred = new LinkedHashSet<>();

    private long attempts;
    private int inheritedInMemory;

    /** The finishes that are being sent again. */
    private int retrying;

    Decisions(LeaderTerm term) {
        this.term = term;
    }

    TxnAttempt begin() {
        TxnAttempt attempt = TxnAttempt.newBuilder()
                .setHome(term.partition)
                .setTerm(term.log.encodedTerm())
                .setCounter(++attempts)
                .build();
        pending.add(attempt);
        return attempt;
    }

    /** Call only if no decision of the attempt can commit. The message may be lost; the participant then asks. */
    void abort(TxnAttempt attempt, Collection<Integer> participants) {
        pending.remove(attempt);
        TxnStep abort = TxnStep.newBuilder()
                .setAttempt(attempt)
                .setFinish(TxnFinish.getDefaultInstance())
                .build();
        participants.forEach(partition -> term.context.router().send(partition, abort, term.log.loop(), _ -> {}));
    }

    /** <b>Must</b>: only a confirmed leader knows that an attempt which it lacks can never commit. */
    void ask(StepRequest request) {
        term.log.afterReadIndex(
                request,
                () -> request.respond(pending.contains(request.step.getAttempt()) ? Status.PENDING : Status.ABORTED));
    }

    /** @param respond runs when every participant has finished */
    record Client(Requester requester, Runnable respond) {}

    /** Finishes a decision that is committed. That is also valid after the term has ended, and continues while the client waits. */
    void finish(int slot, TxnSlot value, KeyLocks.@Nullable Ticket receipt, Client client) {
        Decision decision = new Decision(slot, value.getAttempt(), value.getSerializedSize(), receipt);
        decision.client = client;
        decision.finish(value);
    }

    void inherit(int slot, TxnSlot value, long bytes) {
        pending.add(value.getAttempt());
        deferred.add(
                new Decision(slot, value.getAttempt(), bytes, term.locks.enqueue(value.getLockedList(), () -> {})));
    }

    /** Whether a participant is failing to finish, which keeps a receipt locked. */
    boolean isWaiting() {
        return !deferred.isEmpty() || retrying > 0;
    }

    void tick() {
        if (!deferred.isEmpty()) {
            List.copyOf(deferred).forEach(Decision::resume);
        }
    }

    private final class Decision implements Requester {
        private final int slot;
        private final TxnAttempt attempt;
        private final long bytes;

        /** <b>Must</b>: held until all participants have finished, so that a replay does not respond earlier. */
        private final KeyLocks.@Nullable Ticket receipt;

        private int unfinished;
        private boolean inherited;

        /** Dropped after its deadline, because it keeps the request in memory. */
        private @Nullable Client client;

        Decision(int slot, TxnAttempt attempt, long bytes, KeyLocks.@Nullable Ticket receipt) {
            this.slot = slot;
            this.attempt = attempt;
            this.bytes = bytes;
            this.receipt = receipt;
        }

        void resume() {
            if (inheritedInMemory == 0 || term.log.memory().admitsLoad(bytes)) {
                deferred.remove(this);
                inheritedInMemory++;
                term.log.readLatest(term.slots.key(slot), this, record -> {
                    TxnSlot value = term.slots.decode(record);
                    if (value == null) {
                        refused(LeaderRefusal.CANNOT_SAY);
                    } else {
                        inherited = true;
                        finish(value);
                    }
                });
            }
        }

        void finish(TxnSlot value) {
            unfinished = value.getParticipantsCount();
            if (unfinished == 0) {
                onAllFinished(); // The record was lost.
            }
            for (TxnParticipant participant : value.getParticipantsList()) {
                TxnStep step = TxnStep.newBuilder()
                        .setAttempt(attempt)
                        .setFinish(participant.getFinish())
                        .build();
                term.log.memory().charge(step.getSerializedSize(), 0);
                send(participant.getPartition(), step, false);
            }
        }

        private void send(int partition, TxnStep step, boolean again) {
            term.context.router().send(partition, step, term.log.loop(), result -> {
                client = client == null || client.requester().isAbandoned() ? null : client;
                boolean finished = result.getStatus() == Status.DONE;
                if (!finished && (term.log.isOpen() || client != null)) {
                    retrying += again ? 0 : 1;
                    term.log.loop().schedule(RETRY_NANOS, () -> send(partition, step, true));
                    return;
                }
                retrying -= again ? 1 : 0;
                term.log.memory().charge(-step.getSerializedSize(), 0);
                if (finished && --unfinished == 0) {
                    onAllFinished();
                }
            });
        }

        private void onAllFinished() {
            inheritedInMemory -= inherited ? 1 : 0;
            if (client != null) {
                client.respond().run();
            }
            term.log.run(this::drop);
        }

        private void drop() {
            if (receipt != null) {
                receipt.release();
            }
            pending.remove(attempt);
            term.slots.onDecisionFinished(slot);
        }

        @Override
        public boolean isAbandoned() {
            return !term.log.isOpen();
        }

        @Override
        public long deadlineNanos() {
            return Long.MAX_VALUE;
        }

        /** The slot could not be read. */
        @Override
        public void refused(LeaderRefusal why) {
            inheritedInMemory--;
            deferred.add(this);
        }
    }
}
