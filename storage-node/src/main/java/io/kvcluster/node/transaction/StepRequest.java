package io.kvcluster.node.transaction;

import io.kvcluster.node.command.InternalKeys;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.coordinator.GroupLeaders.LeaderRefusal;
import io.kvcluster.node.coordinator.GroupLeaders.Requester;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.peer.PeerValueDecoder;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.proto.txn.TxnLockKey;
import io.kvcluster.proto.txn.TxnStep;
import io.kvcluster.proto.txn.TxnStepResult;
import io.kvcluster.proto.txn.TxnStepResult.Status;
import io.kvcluster.proto.txn.TxnWrite;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
            Loop loop,
            Clock clock,
            TxnStep step,
            String from,
            long deadlineNanos,
            Consumer<TxnStepResult.Builder> responder) {
        this.step = step;
        this.from = from;
        this.deadlineNanos = deadlineNanos;
        this.responder = responder;
        this.timeout =
                loop.schedule(Math.max(0, deadlineNanos - clock.nanos()), () -> refused(LeaderRefusal.LOCK_TIMEOUT));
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
                Map<Key, TxnWrite> writes = byKey(step.getFinish().getWritesList());
                return term -> term.participant.finish(this, writes);
            }
            case CLAIM -> {
                Key key = PeerValueDecoder.key(step.getClaim().getKey());
                requireReceipts(Set.of(key));
                return term -> new Claim(term, this, key).start();
            }
            case LIST_RECEIPTS -> {
                Optional<Key> after = step.getListReceipts().isEmpty()
                        ? Optional.empty()
                        : Optional.of(PeerValueDecoder.key(step.getListReceipts()));
                return term -> new ReceiptListing(term, this).start(after);
            }
            case STORE_RECEIPTS -> {
                Map<Key, TxnWrite> receipts = byKey(step.getStoreReceipts().getRecordsList());
                requireReceipts(receipts.keySet());
                return term -> new ReceiptImport(term, this, receipts).start();
            }
            default -> {
                return term -> term.decisions.ask(this);
            }
        }
    }

    private static Map<Key, TxnWrite> byKey(List<TxnWrite> writes) throws MalformedMessageException {
        Map<Key, TxnWrite> byKey = new LinkedHashMap<>();
        for (TxnWrite write : writes) {
            byKey.put(PeerValueDecoder.key(write.getKey()), write);
        }
        return byKey;
    }

    private static void requireReceipts(Set<Key> keys) throws MalformedMessageException {
        if (keys.isEmpty() || !keys.stream().allMatch(InternalKeys.ALL_RECEIPTS::contains)) {
            throw new MalformedMessageException("the step must have the keys of receipts or claims");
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
        respond(why.status());
    }
}
