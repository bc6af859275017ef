package io.kvcluster.node.simulation;

import static io.kvcluster.node.simulation.StrongScript.applied;
import static io.kvcluster.node.simulation.StrongScript.core;
import static io.kvcluster.node.simulation.TwoPhaseScript.command;
import static io.kvcluster.node.simulation.TwoPhaseScript.txn;
import static io.kvcluster.node.simulation.TxnRulesTest.OUTCOME;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.RequestContext;
import io.kvcluster.node.command.RequestContexts;
import io.kvcluster.node.command.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Fills all disks of a cluster with writes of every kind, and empties them in one of the documented ways. */
final class FullDisks {
    static final String PREFIX = "fill/";

    private static final byte[] VALUE = new byte[2_000];
    private static final int BATCH = 32;
    private static final int MAX_KEYS = 2_000;

    enum Deletes {
        AT_QUORUM,
        AT_STRONG,
        CONDITIONAL,
        TRANSACTIONS,
        WITH_CALLERS_KEYS,
        /** As Redis commands and the Java client send them. */
        WITH_LIBRARY_KEYS
    }

    private final MoveScript script;
    private final RandomGenerator random;
    private final List<Key> keys = new ArrayList<>();
    private long requests;

    FullDisks(MoveScript script) {
        this.script = script;
        this.random = script.cluster.world.newRandom("full disks " + script.cluster.world.nanos());
    }

    /** Most values stay leaderless, so that their deletion through Raft has to copy them. */
    void fill() {
        script.cluster.machines.forEach(
                machine -> machine.limitFreeSpace(SimCluster.RESERVE_BYTES + 12L * SimCluster.SEGMENT_BYTES));
        script.cluster.world.runForMillis(1_500);
        for (int refusedInARow = 0; refusedInARow < 3; ) {
            assertThat(keys).as("the keys that fit").hasSizeLessThan(MAX_KEYS);
            Key key = Key.of(PREFIX + keys.size());
            keys.add(key);
            Outcome outcome = await(List.of(node -> put(node, key))).getFirst();
            refusedInARow = isSuccess(outcome) ? 0 : refusedInARow + 1;
            script.cluster.world.runForMillis(refusedInARow == 0 ? 5 : 700);
        }
    }

    private Command put(SimMachine node, Key key) {
        Transaction put = txn(new Transaction.Put(key, VALUE, 0, false));
        return switch (random.nextInt(12)) {
            case 0 -> new Command.Put(key, VALUE, new byte[0], 0, request(node, ConsistencyLevel.STRONG));
            case 1 -> command(node, put, 1_000);
            case 2 -> command(node, withKey(txn(put.operations().getFirst(), new Transaction.Get(key)), 0), 1_000);
            case 3 -> new Command.Put(key, VALUE, new byte[0], 3_600_000, request(node, ConsistencyLevel.ALL));
            default -> new Command.Put(key, VALUE, new byte[0], 0, request(node, ConsistencyLevel.QUORUM));
        };
    }

    /** Repeats each delete until it succeeds, and then requires that a value can be written again. */
    void empty(Deletes way) {
        for (int first = 0; first < keys.size(); first += BATCH) {
            List<Function<SimMachine, Command>> left =
                    deletes(way, keys.subList(first, Math.min(keys.size(), first + BATCH)));
            for (int round = 0; !left.isEmpty(); round++) {
                List<Outcome> outcomes = await(left);
                assertThat(round)
                        .withFailMessage("[%s] of %s stays %s", OUTCOME, way, outcomes)
                        .isLessThan(10);
                script.cluster.machines.forEach(SimMachine::traceStorage);
                List<Function<SimMachine, Command>> sent = left;
                left = IntStream.range(0, sent.size())
                        .filter(i -> !isSuccess(outcomes.get(i)))
                        .mapToObj(sent::get)
                        .toList();
                script.cluster.world.runForMillis(left.isEmpty() ? 10 : 500);
            }
        }
        script.await("no disk is full", () -> script.cluster.machines.stream().noneMatch(FullDisks::isFull));
        script.cluster.world.runForMillis(1_000);
        Key key = keys.getFirst();
        assertThat(script.get(LinkScript.first(script), key, ConsistencyLevel.STRONG))
                .allMatch(String::isEmpty);
        applied(script.put(LinkScript.first(script), key, "x".repeat(VALUE.length), ConsistencyLevel.STRONG));
        script.cluster.machines.forEach(machine -> machine.setDiskFull(false));
    }

    private List<Function<SimMachine, Command>> deletes(Deletes way, List<Key> batch) {
        Transaction all = txn(batch.stream().map(Transaction.Delete::new).toArray(Transaction.Operation[]::new));
        return switch (way) {
            case AT_QUORUM -> each(batch, node -> request(node, ConsistencyLevel.QUORUM));
            case AT_STRONG -> each(batch, node -> request(node, ConsistencyLevel.STRONG));
            case CONDITIONAL ->
                each(
                        batch,
                        node -> request(node, ConsistencyLevel.STRONG)
                                .withCondition(new RequestContext.Condition.IfExists()));
            case TRANSACTIONS -> once(all);
            case WITH_CALLERS_KEYS -> once(withKey(all, 0));
            case WITH_LIBRARY_KEYS -> once(withKey(all, 1));
        };
    }

    private static List<Function<SimMachine, Command>> each(
            List<Key> batch, Function<SimMachine, RequestContext> request) {
        return batch.stream()
                .<Function<SimMachine, Command>>map(
                        key -> node -> new Command.Delete(key, new byte[0], request.apply(node)))
                .toList();
    }

    private static List<Function<SimMachine, Command>> once(Transaction txn) {
        return List.of(node -> command(node, txn, 5_000));
    }

    private Transaction withKey(Transaction txn, long sequence) {
        return txn.with(
                new Transaction.Idempotency(PREFIX + script.cluster.world.nanos() + "-" + requests++, sequence, ""));
    }

    private static RequestContext request(SimMachine node, ConsistencyLevel level) {
        return RequestContexts.of(level, node.clock.nanos() + 5_000_000_000L);
    }

    /** Sends the commands at once, each to a random node. */
    private List<Outcome> await(List<Function<SimMachine, Command>> commands) {
        List<AtomicReference<Outcome>> outcomes = new ArrayList<>();
        for (Function<SimMachine, Command> command : commands) {
            SimMachine node = script.cluster.anyMachine();
            outcomes.add(new AtomicReference<>());
            node.submit(command.apply(node), outcomes.getLast()::set);
        }
        script.await("the requests end", () -> outcomes.stream().allMatch(outcome -> outcome.get() != null));
        return outcomes.stream().map(AtomicReference::get).toList();
    }

    /** The condition of a delete fails if the key is already gone. */
    private static boolean isSuccess(Outcome outcome) {
        return outcome instanceof Outcome.Applied
                || outcome instanceof Outcome.Committed
                || (outcome instanceof Outcome.NotApplied error && error.reason() == Reason.VERSION_MISMATCH);
    }

    private static boolean isFull(SimMachine machine) {
        return core(machine).store().report().log().diskFull();
    }
}
