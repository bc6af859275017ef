package io.kvcluster.node.simulation;

import io.kvcluster.node.backup.BackupEvents;
import io.kvcluster.node.backup.PointSearch;
import io.kvcluster.node.backup.RecoveryPoint;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.seams.MemoryArchive;
import io.kvcluster.node.seams.SimClock;
import io.kvcluster.node.version.Hlc;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Adds transactions to the simulations with Raft groups: bounded counters, {@link Transfers} and a {@link SerialWorkload}.
 * One in three runs also has an archive, whose restorable states must keep the transfers' total. In every other run, receipts expire.
 */
final class TxnSimulation implements SimExtension {
    private static final long MILLIS = 1_000_000;
    private static final int CLIENTS = 5;
    private static final int OPERATIONS = 45;
    private static final long COUNTER_MILLIS = 1_500;
    private static final long MAX = 10;
    private static final int SLOTS_EMPTY_SECONDS = 5;
    private static final int RESTORES = 8;
    private static final int SHORT_PERIOD_MILLIS = 2_000;
    private static final Key EXPIRING = Key.of("expiring");

    private final Map<Key, CounterHistory> counters = new TreeMap<>();
    private final Optional<MemoryArchive> archive;
    private final boolean receiptsExpire;
    private SimCluster cluster;
    private TxnClient client;
    private SerialWorkload serial;
    private RandomGenerator random;
    private int running;
    private long lastAckMillis;

    private TxnSimulation(long seed) {
        archive = seed / 5 % 3 == 0 ? Optional.of(new MemoryArchive()) : Optional.empty();
        receiptsExpire = seed / 5 % 2 == 1;
    }

    static Simulation.Result run(long seed, boolean traced) {
        TxnSimulation transactions = new TxnSimulation(seed);
        // The plans derive their own choices from the seed modulo 2, 3 and 4.
        Simulation.Result result = switch ((int) (seed % 5)) {
            case 0, 1, 2 -> Simulation.run(SimPlan.of(seed).withPolicy(Policy.GROUPS), transactions, traced);
            case 3 -> MovingSimulation.run(MovingSimulation.plan(seed).withPolicy(Policy.GROUPS), transactions, traced);
            default -> MovingSimulation.run(MovingSimulation.plan(seed).withPolicy(Policy.MODES), transactions, traced);
        };
        return result.withReplay("KIND=TXN");
    }

    @Override
    public NodeSetup setup() {
        NodeSetup setup = receiptsExpire
                ? NodeSetup.DEFAULT.with(NodeSetup.DEFAULT.groups().withReceiptMillis(SHORT_PERIOD_MILLIS))
                : NodeSetup.DEFAULT;
        return archive.map(target -> setup.with(
                        BackupScript.target(target, Duration.ofSeconds(2), Duration.ofHours(1), new BackupEvents() {})))
                .orElse(setup);
    }

    @Override
    public void start(SimCluster started, Clients others) {
        cluster = started;
        random = cluster.newRandom("transactions");
        client = new TxnClient(cluster, others, random);
        serial = new SerialWorkload(cluster, client, random);
        running = CLIENTS;
        client.receiptsExpire = receiptsExpire;
        client.givesUp = this::waitsForMissingMember;
        for (int i = 0; i < CLIENTS; i++) {
            cluster.world.at(350 * MILLIS, () -> next(OPERATIONS));
        }
    }

    /** As the service check accepts for Raft: a member that is gone for good never shows that it supports transactions. */
    private boolean waitsForMissingMember(Outcome outcome) {
        return cluster.serving().size() < cluster.machines.size()
                && !cluster.replacesMembers
                && outcome instanceof Outcome.NotApplied refused
                && refused.message().contains("known to support");
    }

    private void next(int left) {
        if (left == 0) {
            running--;
            return;
        }
        Runnable then = () -> cluster.world.at(random.nextLong(120 * MILLIS), () -> next(left - 1));
        switch (random.nextInt(13)) {
            case 0, 1, 2 -> count(then);
            case 3, 4, 5 -> transfer(random.nextBoolean(), then);
            case 6 -> client.send(Transfers.audit(), outcome -> checkAudit(outcome, then));
            case 7, 8 -> serial.append(then);
            case 9 -> serial.swap(then);
            case 10 -> serial.readSome(then);
            case 11 -> serial.putAtQuorum(then);
            default -> serial.getAtQuorum(then);
        }
    }

    @Override
    public void finish(List<SimMachine> serving, Function<List<SimOperation>, Optional<String>> checks) {
        cluster.await("the transactions are done", () -> running == 0);
        Replicas replicas = new Replicas(cluster);
        cluster.await(
                "all slots are empty",
                SLOTS_EMPTY_SECONDS,
                () -> replicas.occupiedSlot().isEmpty(),
                () -> replicas.occupiedSlot().orElse(""));
        running = counters.size() + 3;
        Runnable done = () -> running--;
        counters.keySet().forEach(key -> count(increment(key), true, done));
        transfer(true, done);
        serial.readAll(done);
        client.sendUntilEvaluated(Transfers.audit(), outcome -> checkAudit(outcome, done));
        cluster.await("every key is served", () -> running == 0);
        counters.forEach(
                (key, history) -> history.violation().ifPresent(why -> cluster.reportViolation(key + ": " + why)));
        serial.violation().ifPresent(cluster::reportViolation);
        archive.ifPresent(this::checkRestores);
    }

    // --- transfers

    private void transfer(boolean keyed, Runnable then) {
        List<Transaction.Operation> operations =
                new ArrayList<>(Transfers.random(random).operations());
        if (random.nextInt(3) == 0) {
            operations.add(
                    random.nextInt(operations.size()), new Transaction.Increment(EXPIRING, 1, 0, Long.MAX_VALUE, 200));
        }
        Transaction txn = new Transaction(List.of(), operations);
        Consumer<Outcome> done = outcome -> {
            if (outcome instanceof Outcome.Committed committed) {
                lastAckMillis = Math.max(lastAckMillis, Hlc.millis(committed.version()));
            }
            then.run();
        };
        if (keyed) {
            client.sendUntilEvaluated(txn, done);
        } else {
            client.send(txn, done);
        }
    }

    private void checkAudit(Outcome outcome, Runnable then) {
        if (outcome instanceof Outcome.Committed audit && Transfers.total(audit) != 0) {
            cluster.reportViolation("the accounts have a total of " + Transfers.total(audit));
        }
        then.run();
    }

    private void checkRestores(MemoryArchive source) {
        long rpo = BackupScript.RPO.toMillis();
        PointSearch search = new PointSearch(source, SimOperator.CLUSTER_ID);
        cluster.await("the last transfer can be restored", () -> {
            cluster.world.runForMillis(500);
            try {
                return search.newest(lastAckMillis).isPresent();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        try {
            for (int i = 0;
                    i < RESTORES && lastAckMillis != 0 && cluster.violation().isEmpty();
                    i++) {
                long millis = random.nextLong(SimClock.START_MILLIS, lastAckMillis + rpo);
                Collection<RecoveryPoint> points =
                        search.restorableUntil(millis, millis - rpo, rpo).values();
                if (points.size() == SimCluster.PARTITIONS) {
                    Map<Key, Long> balances =
                            Transfers.restored(source, SimOperator.CLUSTER_ID, points, Transfers.ACCOUNTS);
                    cluster.reachedIf(!balances.isEmpty(), Mark.TXN_RESTORED);
                    if (Transfers.total(balances) != 0) {
                        cluster.reportViolation(
                                "a restore to " + millis + " has the balances " + balances + ": " + points);
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    // --- counters

    private void count(Runnable then) {
        long newest = cluster.world.nanos() / (COUNTER_MILLIS * MILLIS);
        Key key = Key.of("counter-" + (random.nextInt(5) == 0 ? random.nextLong(newest + 1) : newest));
        count(random.nextInt(4) == 0 ? new Transaction.Get(key) : increment(key), random.nextBoolean(), then);
    }

    private static Transaction.Operation increment(Key key) {
        return new Transaction.Increment(key, 1, 0, MAX, 0);
    }

    private void count(Transaction.Operation operation, boolean keyed, Runnable then) {
        CounterHistory history = counters.computeIfAbsent(operation.key(), _ -> new CounterHistory());
        long invoked = cluster.world.nanos();
        Transaction txn = new Transaction(List.of(), List.of(operation));
        Consumer<Outcome> done = outcome -> {
            addTo(history, txn.writes(), outcome, invoked);
            then.run();
        };
        if (keyed) {
            client.sendUntilEvaluated(txn, done);
        } else {
            client.send(txn, done);
        }
    }

    private void addTo(CounterHistory history, boolean increments, Outcome outcome, long invoked) {
        long now = cluster.world.nanos();
        if (outcome instanceof Outcome.Committed committed) {
            long value = Transfers.balance(committed.results().getFirst().value());
            history.add(increments ? CounterHistory.Kind.INCREMENT : CounterHistory.Kind.READ, value, invoked, now);
        } else if (outcome instanceof Outcome.NotApplied error && error.reason() == Reason.INTEGER_OUT_OF_RANGE) {
            cluster.reached(Mark.COUNTER_AT_MAXIMUM);
            history.add(CounterHistory.Kind.READ, MAX, invoked, now);
        } else if (increments && outcome instanceof Outcome.Unknown) {
            history.add(CounterHistory.Kind.UNKNOWN, 0, invoked, now);
        }
    }
}
