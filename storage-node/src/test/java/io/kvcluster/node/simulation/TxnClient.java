package io.kvcluster.node.simulation;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.RequestContext;
import io.kvcluster.node.command.RequestContexts;
import io.kvcluster.node.command.Transaction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** Sends transactions to random machines, like a client with short timeouts. */
final class TxnClient {
    private static final long MILLIS = 1_000_000;
    private static final int TIMEOUT_MILLIS = 900;

    private final SimCluster cluster;
    private final Clients clients;
    private final RandomGenerator random;
    private long requests;

    /** Ends the repetitions of a request. */
    Predicate<Outcome> givesUp = _ -> false;

    TxnClient(SimCluster cluster, Clients clients, RandomGenerator random) {
        this.cluster = cluster;
        this.clients = clients;
        this.random = random;
    }

    /** One attempt. */
    void send(Function<RequestContext, Command> command, ConsistencyLevel level, Consumer<Outcome> then) {
        SimMachine machine = cluster.anyMachine();
        boolean[] ended = new boolean[1];
        Consumer<Outcome> end = outcome -> {
            if (!ended[0]) {
                ended[0] = true;
                then.accept(outcome);
            }
        };
        clients.sendFollowingRedirects(
                machine,
                command.apply(RequestContexts.of(level, machine.clock.nanos() + TIMEOUT_MILLIS * MILLIS)),
                end);
        cluster.world.at(
                (TIMEOUT_MILLIS + 100) * MILLIS,
                () -> end.accept(new Outcome.Unknown(Reason.PEER_LOST, "no response")));
    }

    void send(Transaction txn, Consumer<Outcome> then) {
        long invoked = cluster.world.nanos();
        send(request -> new Command.Txn(txn, request), ConsistencyLevel.STRONG, outcome -> {
            cluster.trace.log("transactions", () -> txn + " from " + invoked + ": " + outcome);
            cluster.reachedIf(
                    outcome instanceof Outcome.Committed committed && committed.replayed(), Mark.TXN_REPLAYED);
            cluster.reachedIf(outcome instanceof Outcome.Unknown && txn.writes(), Mark.TXN_ENDED_UNKNOWN);
            then.accept(outcome);
        });
    }

    /** Sends it with an idempotency key until it was evaluated. Sometimes the network repeats it later. */
    void sendUntilEvaluated(Transaction txn, Consumer<Outcome> then) {
        Transaction keyed = txn.with(new Transaction.Idempotency("request-" + requests++, 0, ""));
        repeat(keyed, false, outcome -> {
            if (isEvaluated(outcome) && random.nextInt(8) == 0) {
                cluster.world.at(random.nextLong(2_000 * MILLIS), () -> send(keyed, _ -> {}));
            }
            then.accept(outcome);
        });
    }

    private void repeat(Transaction txn, boolean wasUnknown, Consumer<Outcome> then) {
        send(txn, outcome -> {
            boolean unknown = wasUnknown || outcome instanceof Outcome.Unknown;
            if (isEvaluated(outcome)) {
                then.accept(outcome);
            } else if (givesUp.test(outcome)) {
                then.accept(unknown ? new Outcome.Unknown(Reason.TIMEOUT, "gave up") : outcome);
            } else {
                cluster.world.at(random.nextLong(200 * MILLIS), () -> repeat(txn, unknown, then));
            }
        });
    }

    static boolean isEvaluated(Outcome outcome) {
        return outcome instanceof Outcome.Committed
                || (outcome instanceof Outcome.NotApplied error && error.index().isPresent());
    }
}
