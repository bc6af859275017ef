package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.ClusterState;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.RequestContext;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.command.ValueType;
import io.kvcluster.node.wire.ResponseCodec;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Puts and deletes at level quorum, which promote no key, and which outlast the loss of another node (ADR 56). Each carries
 * a receipt in case Raft owns its key. If its coordinator is lost, it is repeated through Raft, whose promotion shuts out the
 * first attempt.
 */
public final class PlainWrites {
    /** The requests of one caller, each repeated after transient errors until its deadline. */
    public interface Requests {
        void submit(Command command, Consumer<Outcome> done);

        /** Submits a transaction that settles an earlier attempt with the same receipt. */
        void resubmit(Command.Txn txn, Outcome.Unknown earlier, Consumer<Outcome> done);

        /** Returns an idempotency key that no request in flight has. */
        Transaction.Idempotency acquireReceipt();

        void releaseReceipt(Transaction.Idempotency receipt);
    }

    private final ClusterState cluster;
    private final Requests requests;

    public PlainWrites(ClusterState cluster, Requests requests) {
        this.cluster = cluster;
        this.requests = requests;
    }

    /**
     * <b>Must</b>: it is repeated only if the key has not changed since the first attempt began. It could otherwise apply twice.
     *
     * @param done receives null, or the failure
     */
    public void put(Command.Put put, Consumer<@Nullable Outcome> done) {
        write(put, List.of(new Transaction.IfUnchanged(put.key(), cluster.hlc())), done);
    }

    /** For a command that is not atomic, and may therefore delete a key twice. */
    public void delete(Command.Delete delete, Consumer<@Nullable Outcome> done) {
        write(delete, List.of(), done);
    }

    private void write(Command plain, List<Transaction.Condition> ofRepetition, Consumer<@Nullable Outcome> done) {
        Transaction.Idempotency receipt = requests.acquireReceipt();
        long startMillis = cluster.nowMillis();
        Command write = plain.withRequest(plain.request().withReceipt(receipt));
        Consumer<Outcome> ended = outcome -> {
            requests.releaseReceipt(receipt);
            done.accept(outcome instanceof Outcome.NotApplied || outcome instanceof Outcome.Unknown ? outcome : null);
        };
        requests.submit(write, outcome -> {
            if (!(outcome instanceof Outcome.Unknown lost)
                    || (write instanceof Command.Put && lost.reason() != Reason.PEER_LOST)) {
                ended.accept(outcome);
                return;
            }
            Command.Txn repetition = new Command.Txn(
                    Transaction.of(write, ofRepetition), plain.request().withLevel(ConsistencyLevel.STRONG));
            requests.resubmit(repetition, lost, again -> {
                if (again instanceof Outcome.NotApplied error
                        && error.reason() == Reason.CONDITION_FAILED
                        && write instanceof Command.Put put) {
                    requests.submit(
                            new Command.Get(
                                    put.key(),
                                    new RequestContext(
                                            ConsistencyLevel.QUORUM,
                                            put.request().deadlineNanos(),
                                            "",
                                            false,
                                            null)),
                            found -> ended.accept(shows(found, put, startMillis) ? found : lost));
                } else {
                    ended.accept(again);
                }
            });
        });
    }

    /** Whether the key has the state that the put gives it. */
    private boolean shows(Outcome found, Command.Put put, long startMillis) {
        Outcome.Version live = found instanceof Outcome.Read read
                ? ResponseCodec.newestLiveVersion(read).orElse(null)
                : null;
        return live != null
                && live.type() == ValueType.STRING
                && Arrays.equals(live.value(), put.value())
                && live.expiresAtMillis() >= put.expiry().expiresAtMillis(startMillis)
                && live.expiresAtMillis() <= put.expiry().expiresAtMillis(cluster.nowMillis());
    }
}
