package io.kvcluster.node.rpc.resp;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyFinder;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.RequestContext;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.coordinator.PlainWrites;
import io.kvcluster.node.rpc.AdmissionControl;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Submits requests, and repeats them until their deadline, because most Redis clients retry no error. All callbacks run
 * later, on the connection's loop.
 */
final class Submitter {
    private static final long FIRST_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long MAX_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** These take an operator's action, or far longer than a deadline. */
    private static final Set<Reason> LASTING = EnumSet.of(Reason.DISK_FULL, Reason.LOADING, Reason.NOT_BUILT);

    private static final Outcome.NotApplied TOO_MANY =
            new Outcome.NotApplied(Reason.OVERLOADED, true, "this node has too many commands in flight");

    private final RespServices services;
    private final Scheduler loop;
    private final BooleanSupplier abandoned;

    /** @param abandoned ends the repetitions */
    Submitter(RespServices services, Scheduler loop, BooleanSupplier abandoned) {
        this.abandoned = abandoned;
        this.services = services;
        this.loop = loop;
    }

    static RequestContext request(ConsistencyLevel level, long deadlineNanos) {
        return new RequestContext(level, deadlineNanos, "", false, null);
    }

    /** A linearizable read, which promotes no key and works on a secondary. */
    void read(Client client, Key key, long deadlineNanos, Consumer<Outcome> done) {
        submit(client, new Command.Get(key, request(ConsistencyLevel.QUORUM, deadlineNanos)), done);
    }

    /** The outcome of a read is never unknown. */
    void submit(Client client, Command command, Consumer<Outcome> done) {
        attempt(client, command, null, FIRST_BACKOFF_NANOS, done);
    }

    PlainWrites plainWrites(Client client) {
        return new PlainWrites(services.cluster(), new PlainWrites.Requests() {
            @Override
            public void submit(Command command, Consumer<Outcome> done) {
                Submitter.this.submit(client, command, done);
            }

            @Override
            public void resubmit(Command.Txn txn, Outcome.Unknown earlier, Consumer<Outcome> done) {
                if (hasTime(txn.request().deadlineNanos(), 0)) {
                    attempt(client, txn, earlier, FIRST_BACKOFF_NANOS, done);
                } else {
                    done.accept(earlier);
                }
            }

            @Override
            public Transaction.Idempotency acquireReceipt() {
                return services.identifiers().acquire();
            }

            @Override
            public void releaseReceipt(Transaction.Idempotency receipt) {
                services.identifiers().release(receipt);
            }
        });
    }

    /**
     * See {@link PlainWrites#delete}.
     *
     * @param listed see {@link Command.Delete}
     */
    void delete(Client client, Key key, boolean listed, Consumer<@Nullable Outcome> done) {
        RequestContext request = request(ConsistencyLevel.QUORUM, services.newDeadline());
        plainWrites(client).delete(new Command.Delete(key, new byte[0], listed, request), done);
    }

    /** <b>Must</b>: a write with an unknown outcome is repeated only under its receipt, and only an evaluation settles it. */
    private void attempt(
            Client client,
            Command command,
            Outcome.@Nullable Unknown earlier,
            long backoffNanos,
            Consumer<Outcome> done) {
        this.<Outcome>admit(respond -> client.keys().handle(command, respond), TOO_MANY, given -> {
            Outcome outcome = given instanceof Outcome.Unknown lost && command.isRead()
                    ? new Outcome.NotApplied(
                            lost.reason(), true, "the read did not get a response from enough replicas")
                    : given;
            boolean again = switch (outcome) {
                case Outcome.NotApplied refused -> isTransient(refused);
                case Outcome.Unknown _ ->
                    command instanceof Command.Txn txn && txn.transaction().idempotency() != null;
                case Outcome.Applied _, Outcome.Read _, Outcome.Committed _ -> false;
            };
            Outcome.Unknown unsettled = outcome instanceof Outcome.Unknown unknown ? unknown : earlier;
            Outcome result = unsettled != null
                            && outcome instanceof Outcome.NotApplied refused
                            && refused.index().isEmpty()
                    ? unsettled
                    : outcome;
            if (again && hasTime(command.request().deadlineNanos(), backoffNanos)) {
                loop.schedule(backoffNanos, () -> {
                    if (abandoned.getAsBoolean()) {
                        done.accept(result);
                    } else {
                        attempt(client, command, unsettled, longer(backoffNanos), done);
                    }
                });
            } else {
                done.accept(result);
            }
        });
    }

    void find(Client client, KeyFinder.Query query, Consumer<KeyFinder.Result> done) {
        attempt(client, query, FIRST_BACKOFF_NANOS, done);
    }

    private void attempt(Client client, KeyFinder.Query query, long backoffNanos, Consumer<KeyFinder.Result> done) {
        this.<KeyFinder.Result>admit(
                respond -> client.keys().find(query, respond), new KeyFinder.Result.Refused(TOO_MANY), result -> {
                    if (result instanceof KeyFinder.Result.Refused(var error)
                            && isTransient(error)
                            && hasTime(query.deadlineNanos(), backoffNanos)) {
                        loop.schedule(backoffNanos, () -> attempt(client, query, longer(backoffNanos), done));
                    } else {
                        done.accept(result);
                    }
                });
    }

    private <T> void admit(Consumer<Consumer<T>> request, T overloaded, Consumer<T> done) {
        if (services.admission().tryAdmit() != AdmissionControl.Decision.ADMITTED) {
            loop.post(() -> done.accept(overloaded));
            return;
        }
        request.accept(result -> loop.post(() -> {
            services.admission().release();
            done.accept(result);
        }));
    }

    private static boolean isTransient(Outcome.NotApplied refused) {
        return refused.retryable() && !LASTING.contains(refused.reason());
    }

    /** An attempt just before the deadline would turn a refusal into an unknown outcome. */
    private boolean hasTime(long deadlineNanos, long backoffNanos) {
        return !abandoned.getAsBoolean() && deadlineNanos - services.clock().nanos() > backoffNanos + MAX_BACKOFF_NANOS;
    }

    private static long longer(long backoffNanos) {
        return Math.min(2 * backoffNanos, MAX_BACKOFF_NANOS);
    }
}
