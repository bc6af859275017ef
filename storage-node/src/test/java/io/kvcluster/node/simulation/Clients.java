package io.kvcluster.node.simulation;

import io.kvcluster.history.Action;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.ReplicationMode;
import io.kvcluster.node.command.RequestContext;
import io.kvcluster.node.command.RequestContexts;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Simulated clients. Each runs a sequence of random operations on keys of the kinds that the policy allows ({@link
 * KeyKind}).
 */
final class Clients {
    /** The name of the client that performs the final read of every key. */
    static final String LAST = "last";

    private static final long MILLIS = 1_000_000;
    private static final int LARGE = 4_500;
    /**
     * One in this many register writes is accompanied by concurrent reads. The next two constants set their number and
     * spacing.
     */
    private static final int CONCURRENT_READS_ONE_IN = 2;

    private static final int CONCURRENT_READS = 5;
    private static final int CONCURRENT_READ_PAUSE_MILLIS = 10;
    private static final int WATCHES = 50;
    private static final int WATCH_MILLIS = 10;
    private static final byte[] NO_CONTEXT = {};
    private static final int KEY_MILLIS = 150;
    private static final int[] TTL_MILLIS = {20, 60, 200, 400, 6_000};

    private final SimCluster cluster;
    private final RandomGenerator random;
    private final List<String> keys;
    private final Map<String, byte[]> contexts = new HashMap<>();
    /** The version that each client last saw, by client and key. */
    private final Map<String, Long> versions = new HashMap<>();

    final List<SimOperation> operations = new ArrayList<>();
    private final Traffic traffic;
    private long values;
    private int running;
    private boolean stopped;
    private int activeConcurrentReaders;
    private long ids;

    /** Adapts the clients to a cluster that has a link. */
    interface Traffic {
        Traffic UNLINKED = new Traffic() {};

        /** Returns the replication mode of a client's write; null for the ring's default. */
        default @Nullable ReplicationMode replication(SimOperation write) {
            return null;
        }

        default void onCompleted(SimOperation operation) {}
    }

    Clients(SimCluster cluster) {
        this(cluster, 0, Traffic.UNLINKED);
    }

    /** @param firstNumber the numbers of operations and values start here */
    Clients(SimCluster cluster, long firstNumber, Traffic traffic) {
        this.cluster = cluster;
        this.traffic = traffic;
        this.ids = firstNumber;
        this.values = firstNumber;
        this.random = cluster.newRandom("clients");
        List<String> all = new ArrayList<>(KeyKind.keysUnder(cluster.plan.policy()));
        Collections.rotate(all, random.nextInt(all.size()));
        this.keys = new ArrayList<>(all.subList(0, Math.min(all.size(), cluster.plan.keys())));
    }

    List<String> keys() {
        return keys;
    }

    /** May be called again when the clients have finished. */
    void start() {
        stopped = false;
        running = cluster.plan.clients();
        for (int i = 0; i < cluster.plan.clients(); i++) {
            String client = "client-" + i;
            cluster.world.at(
                    (random.nextInt(10) == 0 ? 0 : 350 + random.nextInt(50)) * MILLIS,
                    () -> next(client, cluster.plan.operationsPerClient()));
        }
    }

    /** Lets each client finish after its current operation. */
    void stop() {
        stopped = true;
    }

    boolean finished() {
        return running == 0 && activeConcurrentReaders == 0;
    }

    private void next(String client, int left) {
        if (left == 0 || stopped) {
            running--;
            return;
        }
        String key = cluster.plan.policy().hasGroups() && random.nextInt(3) > 0
                ? currentHotKey()
                : keys.get(random.nextInt(keys.size()));
        KeyKind kind = KeyKind.of(key);
        SimOperation operation = new SimOperation(++ids, client, request(client, key, kind), cluster.world.nanos());
        operation.replication = isWrite(operation) ? traffic.replication(operation) : null;
        if (kind == KeyKind.REGISTER && isWrite(operation) && random.nextInt(CONCURRENT_READS_ONE_IN) == 0) {
            activeConcurrentReaders++;
            readDuringWrite(key, CONCURRENT_READS);
        }
        submit(operation, cluster.anyMachine(), 150 + random.nextInt(500), () -> {
            if (operation.outcome instanceof Outcome.Read read) {
                contexts.put(client + key, read.contextToken());
                versions.put(client + key, operation.found().isEmpty() ? 0 : operation.newestVersion());
            } else if (operation.outcome instanceof Outcome.Applied applied) {
                versions.put(client + key, operation.isDelete() ? 0 : applied.version());
            }
            cluster.world.at(random.nextInt(cluster.plan.thinkMillis()) * MILLIS, () -> next(client, left - 1));
        });
    }

    /** All clients share a key that changes frequently, so that key promotions keep racing with leaderless writes. */
    private String currentHotKey() {
        String key = KeyKind.strong(cluster.plan.policy(), (int) (cluster.world.nanos() / (KEY_MILLIS * MILLIS)));
        if (!keys.contains(key)) {
            keys.add(key);
        }
        return key;
    }

    private static boolean isWrite(SimOperation operation) {
        return !(operation.action instanceof Action.Get);
    }

    /**
     * Issues sequential reads on random nodes during a write. No read may return an older value than the one before it.
     */
    private void readDuringWrite(String key, int left) {
        cluster.world.at(random.nextInt(CONCURRENT_READ_PAUSE_MILLIS) * MILLIS, () -> {
            SimOperation read = new SimOperation(++ids, "looker", quorum(key, Action.get()), cluster.world.nanos());
            submit(read, cluster.anyMachine(), 100, () -> {
                if (left > 1) {
                    readDuringWrite(key, left - 1);
                } else {
                    activeConcurrentReaders--;
                }
            });
        });
    }

    private SimOperation.Request request(String client, String key, KeyKind kind) {
        Action action = action(kind);
        boolean expires = kind.hasTtls() && action instanceof Action.Put && random.nextInt(3) > 0;
        byte[] context = kind == KeyKind.SIBLINGS && random.nextInt(3) > 0
                ? contexts.getOrDefault(client + key, NO_CONTEXT)
                : NO_CONTEXT;
        return new SimOperation.Request(
                key,
                action,
                kind == KeyKind.RAFT && !(action instanceof Action.Get)
                        ? ConsistencyLevel.STRONG
                        : kind.level(random.nextInt(10)),
                context,
                expires ? TTL_MILLIS[random.nextInt(TTL_MILLIS.length)] : 0,
                kind.hasConditions() && !(action instanceof Action.Get) && random.nextInt(2) == 0
                        ? versions.get(client + key)
                        : null);
    }

    private Action action(KeyKind kind) {
        int dice = random.nextInt(20);
        if (dice < 9) {
            return Action.get();
        }
        return dice < 17 || kind == KeyKind.SET ? Action.put("v" + values++) : Action.delete();
    }

    /** Sends one request at quorum to a random machine, without a retry. */
    void once(String key, Action action, byte[] context, Consumer<SimOperation> then) {
        SimOperation.Request request = new SimOperation.Request(key, action, ConsistencyLevel.QUORUM, context, 0);
        SimOperation operation = new SimOperation(++ids, "once-" + ids, request, cluster.world.nanos());
        operation.replication = isWrite(operation) ? traffic.replication(operation) : null;
        submit(operation, cluster.anyMachine(), 500, () -> then.accept(operation));
    }

    /** Sends one put to the machine, without a retry. */
    void put(
            SimMachine machine,
            String key,
            ConsistencyLevel level,
            @Nullable Long ifVersion,
            Consumer<SimOperation> then) {
        SimOperation.Request request =
                new SimOperation.Request(key, Action.put("v" + values++), level, NO_CONTEXT, 0, ifVersion);
        SimOperation operation = new SimOperation(++ids, "once-" + ids, request, cluster.world.nanos());
        submit(operation, machine, 650, () -> then.accept(operation));
    }

    /**
     * Records and sends the operation. Runs {@code then} on the response, or at the latest shortly after the deadline.
     */
    private void submit(SimOperation operation, SimMachine machine, int budgetMillis, Runnable then) {
        operation.clusterId = cluster.setup.clusterId();
        operations.add(operation);
        cluster.trace.log(operation.client, () -> operation.describeRequest() + " of " + machine.name);
        cluster.reachedIf(cluster.isUnderMixedPolicies(), Mark.STARTED_UNDER_MIXED_POLICIES);
        boolean[] ended = new boolean[1];
        Command command = command(operation, machine.clock.nanos() + budgetMillis * MILLIS);
        sendFollowingRedirects(machine, command, outcome -> end(operation, outcome, ended, then));
        cluster.world.at(
                (budgetMillis + 100) * MILLIS,
                () -> end(operation, new Outcome.Unknown(Reason.PEER_LOST, "no answer"), ended, then));
    }

    /** Sends the command and follows redirects to the leader, which may itself have lost leadership. */
    void sendFollowingRedirects(SimMachine machine, Command command, Consumer<Outcome> then) {
        cluster.world.at(
                latency(),
                () -> machine.submit(
                        command,
                        outcome -> cluster.world.at(latency(), () -> {
                            if (outcome instanceof Outcome.NotApplied refused && refused.leader() != null) {
                                cluster.reached(Mark.REFUSED_BY_FOLLOWER);
                                sendFollowingRedirects(
                                        cluster.machine(refused.leader().name()), command, then);
                            } else {
                                then.accept(outcome);
                            }
                        })));
    }

    private void end(SimOperation operation, Outcome outcome, boolean[] ended, Runnable then) {
        if (ended[0]) {
            return;
        }
        ended[0] = true;
        operation.outcome = outcome;
        operation.completed = cluster.world.nanos();
        cluster.trace.log(operation.client, () -> "#" + operation.id + " " + operation.describeOutcome());
        recordMarks(operation, outcome);
        traffic.onCompleted(operation);
        then.run();
    }

    private long latency() {
        return 20_000 + random.nextInt(300_000);
    }

    private Command command(SimOperation operation, long deadline) {
        Key key = Key.of(operation.key);
        return switch (operation.action) {
            case Action.Get _ -> new Command.Get(key, RequestContexts.of(operation.level, deadline));
            case Action.Put _ ->
                new Command.Put(
                        key, bytes(operation), operation.context, operation.ttlMillis, context(operation, deadline));
            case Action.Delete _ -> new Command.Delete(key, operation.context, context(operation, deadline));
        };
    }

    private static RequestContext context(SimOperation write, long deadline) {
        Long version = write.ifVersion;
        return RequestContexts.of(write.level, deadline)
                .withReplication(write.replication)
                .withCondition(version == null ? null : new RequestContext.Condition.IfVersion(version));
    }

    /**
     * Some values are large enough that reads use digests. They are rarer under policies with siblings, because all
     * siblings must fit in one segment.
     */
    private byte[] bytes(SimOperation put) {
        boolean large = switch (cluster.plan.policy()) {
            case LAST_WRITER_WINS, GROUPS, MODES, RECOVERY -> put.id % 23 == 0;
            case SIBLINGS, CHANGING -> put.id % 97 == 0;
            case CUSTOM -> false;
        };
        return (large ? put.value() + " " + "x".repeat(LARGE) : put.value()).getBytes(StandardCharsets.UTF_8);
    }

    /** Writes and reads at level local on this machine, around a power loss and after the restart. */
    void watch(SimMachine machine) {
        for (String key : keys) {
            if (KeyKind.of(key) == KeyKind.ANY) {
                for (int i = 0; i < WATCHES; i++) {
                    boolean put = i < WATCHES / 4 && random.nextInt(3) > 0;
                    cluster.world.at((i * WATCH_MILLIS + random.nextInt(WATCH_MILLIS)) * MILLIS, () -> {
                        if (machine.isUp()) {
                            watch(machine, key, put ? Action.put("v" + values++) : Action.get());
                        }
                    });
                }
            }
        }
    }

    private void watch(SimMachine machine, String key, Action action) {
        SimOperation.Request local = new SimOperation.Request(key, action, ConsistencyLevel.LOCAL, NO_CONTEXT, 0);
        submit(new SimOperation(++ids, "watcher", local, cluster.world.nanos()), machine, 100, () -> {});
    }

    // --- after the load has ended

    /**
     * Reads every key a final time, retrying until each read succeeds.
     *
     * @return a supplier of the number of keys that remain
     */
    IntSupplier readAll(ConsistencyLevel level, List<SimMachine> machines, Consumer<SimOperation> answered) {
        int[] left = {keys.size()};
        keys.forEach(key -> retryUntilSuccess(
                LAST, () -> new SimOperation.Request(key, Action.get(), level, NO_CONTEXT, 0), machines, operation -> {
                    left[0]--;
                    answered.accept(operation);
                }));
        return () -> left[0];
    }

    /** The most recent operation that failed, for the report of a run that makes no progress. */
    String lastFailure() {
        return operations.reversed().stream()
                .filter(operation ->
                        operation.outcome != null && !operation.isSuccessfulRead() && !operation.acknowledged())
                .map(SimOperation::describe)
                .findFirst()
                .orElse("");
    }

    /**
     * Writes and then reads each given key at quorum, retrying until both succeed.
     *
     * @return a supplier of the number of keys that remain
     */
    IntSupplier probe(List<String> probes, List<SimMachine> machines) {
        int[] left = {probes.size()};
        for (String key : probes) {
            retryUntilSuccess(
                    "probe",
                    () -> quorum(key, Action.put("v" + values++)),
                    machines,
                    written ->
                            retryUntilSuccess("probe", () -> quorum(key, Action.get()), machines, read -> left[0]--));
        }
        return () -> left[0];
    }

    /**
     * Writes every key at quorum with the context of a read where that resolves its siblings.
     *
     * @return a supplier of the number of keys that remain
     */
    IntSupplier overwrite(List<SimMachine> machines) {
        int[] left = {keys.size()};
        for (String key : keys) {
            retryUntilSuccess("probe", () -> quorum(key, Action.get()), machines, read -> {
                // A context would remove the earlier elements of a set, and that of a deleted key can become invalid.
                byte[] context = KeyKind.of(key) == KeyKind.SET || read.found().isEmpty()
                        ? NO_CONTEXT
                        : ((Outcome.Read) Objects.requireNonNull(read.outcome)).contextToken();
                retryUntilSuccess(
                        "probe",
                        () -> new SimOperation.Request(
                                key, Action.put("v" + values++), ConsistencyLevel.QUORUM, context, 0),
                        machines,
                        _ -> left[0]--);
            });
        }
        return () -> left[0];
    }

    private static SimOperation.Request quorum(String key, Action action) {
        return new SimOperation.Request(key, action, ConsistencyLevel.QUORUM, NO_CONTEXT, 0);
    }

    private void retryUntilSuccess(
            String client,
            Supplier<SimOperation.Request> request,
            List<SimMachine> machines,
            Consumer<SimOperation> then) {
        SimOperation operation = new SimOperation(++ids, client, request.get(), cluster.world.nanos());
        submit(operation, machines.get(random.nextInt(machines.size())), 1_000, () -> {
            if (operation.isSuccessfulRead() || operation.acknowledged()) {
                then.accept(operation);
            } else {
                cluster.world.at(100 * MILLIS, () -> retryUntilSuccess(client, request, machines, then));
            }
        });
    }

    private void recordMarks(SimOperation operation, Outcome outcome) {
        if (operation.servedAt() == ConsistencyLevel.STRONG) {
            cluster.reached(
                    operation.level == ConsistencyLevel.STRONG
                            ? Mark.SERVED_BY_LEADER
                            : Mark.WEAKER_LEVEL_SERVED_BY_LEADER);
        }
        switch (outcome) {
            case Outcome.Applied _, Outcome.Committed _ -> {
                cluster.reachedIf(operation.context.length > 0, Mark.SIBLINGS_RESOLVED_WITH_CONTEXT);
                cluster.reachedIf(operation.level == null, Mark.DEFAULT_LEVEL_USED);
            }
            case Outcome.Read read -> {
                cluster.reachedIf(
                        read.siblings().isEmpty() && KeyKind.of(operation.key) == KeyKind.EXPIRING,
                        Mark.EXPIRED_THEN_ABSENT);
                cluster.reachedIf(read.siblings().size() > 1, Mark.SIBLINGS_RETURNED);
                cluster.reachedIf(read.siblings().isEmpty() && read.contextToken().length > 0, Mark.DELETE_THEN_ABSENT);
            }
            case Outcome.NotApplied refused -> {
                switch (refused.reason()) {
                    case NOT_ENOUGH_REPLICAS -> cluster.reached(Mark.REFUSED_TOO_FEW_REPLICAS);
                    case NO_RING -> cluster.reached(Mark.REFUSED_WITHOUT_RING);
                    case STARTING -> cluster.reached(Mark.REFUSED_WHILE_STARTING);
                    case DISK_FULL -> cluster.reached(Mark.REFUSED_DISK_FULL);
                    case VERSION_MISMATCH -> cluster.reached(Mark.REFUSED_VERSION_MISMATCH);
                    case NO_LEADER -> cluster.reached(Mark.REFUSED_WITHOUT_LEADER);
                    case TOO_MANY_SIBLINGS -> cluster.reached(Mark.REFUSED_TOO_MANY_SIBLINGS);
                    case NOT_A_REPLICA -> cluster.reached(Mark.REFUSED_LOCAL_ELSEWHERE);
                    default -> {}
                }
            }
            case Outcome.Unknown _ ->
                cluster.reached(operation.isWrite() ? Mark.WRITE_ENDED_UNKNOWN : Mark.READ_ENDED_UNKNOWN);
        }
    }
}
