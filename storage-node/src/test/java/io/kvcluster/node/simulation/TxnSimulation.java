package io.kvcluster.node.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.RequestContexts;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** Adds clients that increment and read bounded counters to the simulations with Raft groups. They keep starting new counters. */
final class TxnSimulation implements SimExtension {
    private static final long MILLIS = 1_000_000;
    private static final int CLIENTS = 4;
    private static final int OPERATIONS = 60;
    private static final long COUNTER_MILLIS = 1_500;
    private static final long MAX = 20;
    private static final int TIMEOUT_MILLIS = 600;

    private final Map<Key, CounterHistory> counters = new TreeMap<>();
    private SimCluster cluster;
    private Clients clients;
    private RandomGenerator random;
    private int running;

    /** The refusals that the service check also accepts after the faults. */
    private Predicate<Outcome> expectedRefusal = _ -> false;

    static Simulation.Result run(long seed, boolean traced) {
        TxnSimulation counters = new TxnSimulation();
        // The plans derive their own choices from the seed modulo 2, 3 and 4.
        Simulation.Result result = switch ((int) (seed % 5)) {
            case 0, 1, 2 -> Simulation.run(SimPlan.of(seed).withPolicy(Policy.GROUPS), counters, traced);
            case 3 -> MovingSimulation.run(MovingSimulation.plan(seed).withPolicy(Policy.GROUPS), counters, traced);
            default -> MovingSimulation.run(MovingSimulation.plan(seed).withPolicy(Policy.MODES), counters, traced);
        };
        return result.withReplay("KIND=TXN");
    }

    @Override
    public void start(SimCluster started, Clients others) {
        cluster = started;
        clients = others;
        random = cluster.newRandom("counters");
        running = CLIENTS;
        for (int i = 0; i < CLIENTS; i++) {
            cluster.world.at(350 * MILLIS, () -> next(OPERATIONS));
        }
    }

    @Override
    public void finish(List<SimMachine> serving, Function<List<SimOperation>, Optional<String>> checks) {
        cluster.await("the counter clients are done", () -> running == 0);
        running = counters.size();
        Ring ring = Objects.requireNonNull(serving.getFirst().ring());
        expectedRefusal = outcome -> ServiceCheck.waitsForMissingMember(serving, ring, outcome);
        counters.keySet().forEach(key -> incrementUntilServed(serving, key));
        cluster.await("every counter can be incremented", () -> running == 0);
        counters.forEach(
                (key, history) -> history.violation().ifPresent(why -> cluster.reportViolation(key + ": " + why)));
    }

    private void next(int left) {
        if (left == 0) {
            running--;
            return;
        }
        long newest = cluster.world.nanos() / (COUNTER_MILLIS * MILLIS);
        Key key = Key.of("counter-" + (random.nextInt(5) == 0 ? random.nextLong(newest + 1) : newest));
        Transaction.Operation operation = random.nextInt(4) == 0 ? new Transaction.Get(key) : increment(key);
        send(
                cluster.anyMachine(),
                operation,
                _ -> cluster.world.at(random.nextLong(150 * MILLIS), () -> next(left - 1)));
    }

    private void incrementUntilServed(List<SimMachine> serving, Key key) {
        send(serving.get(random.nextInt(serving.size())), increment(key), served -> {
            if (served) {
                running--;
            } else {
                cluster.world.at(100 * MILLIS, () -> incrementUntilServed(serving, key));
            }
        });
    }

    private static Transaction.Operation increment(Key key) {
        return new Transaction.Increment(key, 1, 0, MAX, 0);
    }

    /** @param then receives whether the operation was evaluated, or refused as expected */
    private void send(SimMachine machine, Transaction.Operation operation, Consumer<Boolean> then) {
        CounterHistory history = counters.computeIfAbsent(operation.key(), _ -> new CounterHistory());
        long invoked = cluster.world.nanos();
        boolean[] ended = new boolean[1];
        Consumer<Outcome> end = outcome -> {
            if (!ended[0]) {
                ended[0] = true;
                cluster.trace.log("counters", () -> operation + " from " + invoked + ": " + outcome);
                then.accept(addTo(history, operation instanceof Transaction.Increment, outcome, invoked)
                        || expectedRefusal.test(outcome));
            }
        };
        Command txn = new Command.Txn(
                new Transaction(List.of(), List.of(operation)),
                RequestContexts.of(ConsistencyLevel.STRONG, machine.clock.nanos() + TIMEOUT_MILLIS * MILLIS));
        clients.sendFollowingRedirects(machine, txn, end);
        cluster.world.at(
                (TIMEOUT_MILLIS + 100) * MILLIS,
                () -> end.accept(new Outcome.Unknown(Reason.PEER_LOST, "no response")));
    }

    private boolean addTo(CounterHistory history, boolean increments, Outcome outcome, long invoked) {
        long now = cluster.world.nanos();
        if (outcome instanceof Outcome.Committed committed) {
            String value = new String(committed.results().getFirst().value(), UTF_8);
            history.add(
                    increments ? CounterHistory.Kind.INCREMENT : CounterHistory.Kind.READ,
                    value.isEmpty() ? 0 : Long.parseLong(value),
                    invoked,
                    now);
            return true;
        }
        if (outcome instanceof Outcome.NotApplied error && error.reason() == Reason.INTEGER_OUT_OF_RANGE) {
            cluster.reached(Mark.COUNTER_AT_MAXIMUM);
            history.add(CounterHistory.Kind.READ, MAX, invoked, now);
            return true;
        }
        if (increments && outcome instanceof Outcome.Unknown) {
            cluster.reached(Mark.INCREMENT_ENDED_UNKNOWN);
            history.add(CounterHistory.Kind.UNKNOWN, 0, invoked, now);
        }
        return false;
    }
}
