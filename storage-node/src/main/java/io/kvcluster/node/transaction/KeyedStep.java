package io.kvcluster.node.transaction;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.consensus.Proposal;
import io.kvcluster.node.coordinator.GroupLeaders.LeaderRefusal;
import io.kvcluster.node.coordinator.GroupLeaders.Requester;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.proto.txn.TxnStepResult;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A step that holds some keys in memory while it reads them, and then proposes at most one entry. Confined to the partition's loop. */
abstract class KeyedStep implements LeaderTerm.Work, Requester {
    final LeaderTerm term;
    final StepRequest request;

    private final Collection<Key> keys;
    private KeyLocks.@Nullable Ticket ticket;
    private Loop.@Nullable Timer timeout;
    private boolean ended;

    KeyedStep(LeaderTerm term, StepRequest request, Collection<Key> keys) {
        this.term = term;
        this.request = request;
        this.keys = keys;
    }

    /** Runs when the keys are held. It ends with {@link #propose}, {@link #confirm} or {@link #refused}. */
    abstract void run();

    final void start() {
        term.begin(this);
        timeout = term.beforeDeadline(request, () -> refused(LeaderRefusal.LOCK_TIMEOUT));
        ticket = term.locks.enqueue(KeyLocks.hashes(keys), this::run);
    }

    /** Responds once the records are committed. Like a finish, they are never declined for lack of space. */
    final void propose(Map<Key, KeyRecord> records, TxnStepResult.Builder result) {
        if (end()) {
            request.refuseIf(term.log.propose(records, 0, true, new Proposal() {
                @Override
                public boolean isAbandoned() {
                    return request.isAbandoned();
                }

                @Override
                public void committed() {
                    request.respond(result);
                }

                @Override
                public void lost() {
                    request.refused(LeaderRefusal.NOT_THE_LEADER);
                }

                @Override
                public void unknown() {
                    lost();
                }
            }));
        }
    }

    /** Responds once leadership is confirmed, and the entries that the step has read are committed in this term. */
    final void confirm(TxnStepResult.Builder result) {
        if (end()) {
            term.log.afterWholeLog(request, () -> request.respond(result));
        }
    }

    /** Returns false if it had already ended. */
    private boolean end() {
        if (ended) {
            return false;
        }
        ended = true;
        term.end(this);
        if (timeout != null && ticket != null) {
            timeout.cancel();
            ticket.release();
        }
        return true;
    }

    @Override
    public final boolean isAbandoned() {
        return ended;
    }

    @Override
    public final long deadlineNanos() {
        return request.deadlineNanos();
    }

    @Override
    public final void refused(LeaderRefusal why) {
        if (end()) {
            request.refused(why);
        }
    }

    @Override
    public final void onTermEnded() {
        refused(LeaderRefusal.NOT_THE_LEADER);
    }
}
