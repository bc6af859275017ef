package io.kvcluster.node.rpc.resp;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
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
final class PlainWrites {
    private final RespServices services;
    private final Submitter submitter;

    PlainWrites(RespServices services, Submitter submitter) {
        this.services = services;
        this.submitter = submitter;
    }

    /**
     * <b>Must</b>: it is repeated only if the key has not changed since the first attempt began. It could otherwise apply twice.
     *
     * @param done receives null, or the failure
     */
    void put(Client client, Command.Put put, Consumer<@Nullable Outcome> done) {
        write(
                client,
                put,
                List.of(new Transaction.IfUnchanged(
                        put.key(), services.cluster().hlc())),
                done);
    }

    /**
     * For a command that is not atomic, and may therefore delete a key twice.
     *
     * @param listed see {@link Command.Delete}
     */
    void delete(Client client, Key key, boolean listed, Consumer<@Nullable Outcome> done) {
        write(
                client,
                new Command.Delete(
                        key, new byte[0], listed, Submitter.request(ConsistencyLevel.QUORUM, services.newDeadline())),
                List.of(),
                done);
    }

    private void write(
            Client client, Command plain, List<Transaction.Condition> ofRepetition, Consumer<@Nullable Outcome> done) {
        Transaction.Idempotency receipt = services.identifiers().acquire();
        long startMillis = services.cluster().nowMillis();
        Command write = plain.withRequest(plain.request().withReceipt(receipt));
        Consumer<Outcome> ended = outcome -> {
            services.identifiers().release(receipt);
            done.accept(outcome instanceof Outcome.NotApplied || outcome instanceof Outcome.Unknown ? outcome : null);
        };
        submitter.submit(client, write, outcome -> {
            if (!(outcome instanceof Outcome.Unknown lost)
                    || (write instanceof Command.Put && lost.reason() != Reason.PEER_LOST)) {
                ended.accept(outcome);
                return;
            }
            Command.Txn repetition = new Command.Txn(
                    Transaction.of(write, ofRepetition), plain.request().withLevel(ConsistencyLevel.STRONG));
            submitter.resubmit(client, repetition, lost, again -> {
                if (again instanceof Outcome.NotApplied error
                        && error.reason() == Reason.CONDITION_FAILED
                        && write instanceof Command.Put put) {
                    submitter.read(
                            client,
                            put.key(),
                            put.request().deadlineNanos(),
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
                && live.expiresAtMillis()
                        <= put.expiry().expiresAtMillis(services.cluster().nowMillis());
    }
}
