package io.kvcluster.node.simulation;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.RequestContext;
import io.kvcluster.node.command.RequestContexts;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.seams.SimClock;
import io.kvcluster.node.version.Hlc;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Sends transactions to random machines, like a client with short timeouts. */
final class TxnClient {
    private static final long MILLIS = 1_000_000;
    private static final int TIMEOUT_MILLIS = 900;

    /** A node issues older timestamps while the reservation of newer ones waits for a slow disk. */
    private static final int MAX_HLC_LAG_MILLIS = 500;

    private final SimCluster cluster;
    private final Clients clients;
    private final RandomGenerator random;
    private long requests;

    /** Requests then carry the time of their first attempt. */
    boolean receiptsExpire;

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

    /** Sends it with an idempotency key until it was evaluated, and sometimes again later. Each attempt is like a new process. */
    void sendUntilEvaluated(Transaction txn, Consumer<Outcome> then) {
        Request request = new Request(txn);
        request.repeat(outcome -> {
            if (isEvaluated(outcome) && random.nextInt(4) == 0) {
                cluster.world.at(random.nextLong(8_000 * MILLIS), () -> request.attempt(_ -> {}));
            }
            then.accept(outcome);
        });
    }

    /** Checks that a request applies at most once, and is not reported as not applied afterwards. */
    private final class Request {
        private final Transaction txn;
        private final Transaction.Idempotency key;

        private boolean unsettled;
        private Outcome.Committed applied;

        /** The last error that said that no attempt was applied, and a time before the start of its attempt. */
        private Outcome denied;

        private long deniedMillis;

        Request(Transaction txn) {
            this.txn = txn;
            this.key = new Transaction.Idempotency("request-" + requests++, random.nextInt(4) == 0 ? 1 : 0, "")
                    .firstSentAt(receiptsExpire ? trueMillis() : 0);
        }

        void repeat(Consumer<Outcome> then) {
            attempt(outcome -> {
                if (isEvaluated(outcome)) {
                    then.accept(outcome);
                } else if (isExpired(outcome) || givesUp.test(refusalOf(outcome))) {
                    then.accept(unsettled ? new Outcome.Unknown(Reason.TIMEOUT, "gave up") : outcome);
                } else {
                    cluster.world.at(random.nextLong(200 * MILLIS), () -> repeat(then));
                }
            });
        }

        /** The outcome has the results in the original order. */
        void attempt(Consumer<Outcome> then) {
            boolean varies = key.sequence() == 0;
            List<Integer> order = order(varies);
            String name = varies && random.nextBoolean() ? '"' + key.key() + '"' : key.key();
            Transaction sent = new Transaction(
                            varies && random.nextBoolean() ? txn.conditions().reversed() : txn.conditions(),
                            order.stream().map(txn.operations()::get).toList())
                    .with(key.as(name, ""));
            send(sent, outcome -> {
                check(outcome);
                then.accept(
                        outcome instanceof Outcome.Committed done
                                ? new Outcome.Committed(
                                        done.version(),
                                        IntStream.range(0, order.size())
                                                .mapToObj(i -> done.results().get(order.indexOf(i)))
                                                .toList(),
                                        done.servedBy(),
                                        done.replayed())
                                : outcome);
            });
        }

        /** The operations of one key keep their order. */
        private List<Integer> order(boolean shuffled) {
            List<Key> keys = new ArrayList<>(txn.keys().keySet());
            Collections.shuffle(keys, random);
            return IntStream.range(0, txn.operations().size())
                    .boxed()
                    .sorted(Comparator.comparing(
                            i -> shuffled ? keys.indexOf(txn.operations().get(i).key()) : 0))
                    .toList();
        }

        private void check(Outcome outcome) {
            // A refused connection says nothing, and a library tracks its unknown outcomes itself.
            boolean deniesAll = key.sequence() == 0
                    && outcome instanceof Outcome.NotApplied error
                    && !error.message().equals(SimMachine.CONNECTION_REFUSED);
            cluster.reachedIf(isExpired(outcome), Mark.TXN_KEY_EXPIRED);
            if (!txn.writes()) {
                return;
            }
            if (outcome instanceof Outcome.Committed done) {
                if (applied != null && (!done.replayed() || done.version() != applied.version())) {
                    cluster.reportViolation(key + " was applied twice: " + applied + " and " + done);
                } else if (done.replayed() && denied != null && Hlc.millis(done.version()) < deniedMillis) {
                    cluster.reportViolation(key + " was reported as " + denied + ", but had been applied: " + done);
                }
                applied = done;
            } else if (deniesAll && applied != null) {
                cluster.reportViolation(key + " was applied, but then reported as " + outcome);
            } else if (outcome instanceof Outcome.NotApplied error && error.reason() == Reason.IDEMPOTENCY_KEY_REUSED) {
                cluster.reportViolation(key + " was taken for another request: " + outcome);
            }
            if (deniesAll) {
                denied = outcome;
                deniedMillis = trueMillis() - TIMEOUT_MILLIS - MAX_HLC_LAG_MILLIS;
            }
            unsettled |= outcome instanceof Outcome.Unknown;
        }
    }

    private long trueMillis() {
        return SimClock.START_MILLIS + cluster.world.nanos() / MILLIS;
    }

    private static Outcome refusalOf(Outcome outcome) {
        return outcome instanceof Outcome.Unknown unknown && unknown.refusal() != null ? unknown.refusal() : outcome;
    }

    private static boolean isExpired(Outcome outcome) {
        return outcome instanceof Outcome.Unknown unknown && unknown.reason() == Reason.IDEMPOTENCY_KEY_EXPIRED;
    }

    static boolean isEvaluated(Outcome outcome) {
        return outcome instanceof Outcome.Committed
                || (outcome instanceof Outcome.NotApplied error && error.index().isPresent());
    }
}
