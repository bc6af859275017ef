package io.kvcluster.node.consensus;

import com.google.common.base.Enums;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.coordinator.GroupLeaders.LeaderRefusal;
import io.kvcluster.node.coordinator.GroupLeaders.Requester;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.peer.PeerValueDecoder;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.proto.txn.TxnLockKey;
import io.kvcluster.proto.txn.TxnStep;
import io.kvcluster.proto.txn.TxnStepResult;
import io.kvcluster.proto.txn.TxnStepResult.Status;
import io.kvcluster.proto.txn.TxnWrite;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/** A step that another leader has requested. It gets exactly one response, at the latest at its deadline. Confined to the partition's loop. */
final class StepRequest implements Requester {
    final TxnStep step;

    /** The store ID of the sender. */
    final String from;

    private final long deadlineNanos;
    private final Loop.Timer timeout;
    private final Consumer<TxnStepResult.Builder> responder;
    private boolean responded;

    StepRequest(
            RaftContext context,
            TxnStep step,
            String from,
            long deadlineNanos,
            Consumer<TxnStepResult.Builder> responder) {
        this.step = step;
        this.from = from;
        this.deadlineNanos = deadlineNanos;
        this.responder = responder;
        this.timeout = context.loop()
                .schedule(
                        Math.max(0, deadlineNanos - context.clock().nanos()),
                        () -> refused(LeaderRefusal.LOCK_TIMEOUT));
    }

    /** Returns the task that serves the step. */
    Consumer<LeaderTerm> decode(int partitions) throws MalformedMessageException {
        if (Integer.compareUnsigned(step.getAttempt().getHome(), partitions) >= 0) {
            throw new MalformedMessageException("the home of a transaction is partition "
                    + step.getAttempt().getHome());
        }
        switch (step.getKindCase()) {
            case LOCK -> {
                Map<Key, Boolean> keys = new LinkedHashMap<>();
                for (TxnLockKey key : step.getLock().getKeysList()) {
                    keys.put(PeerValueDecoder.key(key.getKey()), key.getNeedsValue());
                }
                return term -> term.participant.lock(this, keys);
            }
            case FINISH -> {
                Map<Key, TxnWrite> writes = new LinkedHashMap<>();
                for (TxnWrite write : step.getFinish().getWritesList()) {
                    writes.put(PeerValueDecoder.key(write.getKey()), write);
                }
                return term -> term.participant.finish(this, writes);
            }
            default -> {
                return term -> term.decisions.ask(this);
            }
        }
    }

    void respond(Status status) {
        respond(TxnStepResult.newBuilder().setStatus(status));
    }

    /** Does nothing after the first response. */
    void respond(TxnStepResult.Builder result) {
        if (!responded) {
            responded = true;
            timeout.cancel();
            responder.accept(result);
        }
    }

    @Override
    public boolean isAbandoned() {
        return responded;
    }

    @Override
    public long deadlineNanos() {
        return deadlineNanos;
    }

    @Override
    public void refused(LeaderRefusal why) {
        respond(Status.valueOf(why.name()));
    }

    /** A status that is no refusal of this release counts as a missing leader. */
    static LeaderRefusal refusalOf(Status status) {
        return Enums.getIfPresent(LeaderRefusal.class, status.name()).or(LeaderRefusal.NOT_THE_LEADER);
    }
}
