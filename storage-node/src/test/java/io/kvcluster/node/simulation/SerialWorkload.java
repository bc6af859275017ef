package io.kvcluster.node.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvcluster.history.TxnHistory;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.Transaction;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists that transactions append to under version conditions, and cells that transactions swap and quorum operations
 * read and write. Each value ends with the name of its writer, so that reads identify the writes with unknown outcomes.
 */
final class SerialWorkload {
    private static final List<Key> LISTS =
            IntStream.range(0, 5).mapToObj(i -> Key.of("list-" + i)).toList();
    private static final List<Key> CELLS =
            IntStream.range(0, 4).mapToObj(i -> Key.of("cell-" + i)).toList();

    private final SimCluster cluster;
    private final TxnClient client;
    private final RandomGenerator random;
    private final TxnHistory history = new TxnHistory();

    /** By name: the writes that have not completed, or whose outcome is unknown. */
    private final Map<String, TxnHistory.Txn> unsettled = new TreeMap<>();

    /** By name: the version with which a write was read or acknowledged. */
    private final Map<String, Long> versions = new HashMap<>();

    private long names;

    SerialWorkload(SimCluster cluster, TxnClient client, RandomGenerator random) {
        this.cluster = cluster;
        this.client = client;
        this.random = random;
    }

    /** Reads some lists and appends to a part of them, which would allow write skew. */
    void append(Runnable then) {
        List<Key> keys = some(LISTS);
        read(keys, false, found -> {
            if (found == null) {
                then.run();
                return;
            }
            String name = "w" + names++;
            List<Transaction.Condition> conditions = new ArrayList<>();
            List<Transaction.Operation> puts = new ArrayList<>();
            for (int i = 0; i < keys.size(); i++) {
                conditions.add(
                        new Transaction.IfVersion(keys.get(i), found.get(i).version()));
                if (i == 0 || random.nextBoolean()) {
                    puts.add(new Transaction.Put(
                            keys.get(i),
                            (new String(found.get(i).value(), UTF_8) + " " + name).getBytes(UTF_8),
                            0,
                            false));
                }
            }
            write(name, new Transaction(conditions, puts), observe(keys, found), then);
        });
    }

    void swap(Runnable then) {
        String name = "w" + names++;
        List<Transaction.Operation> operations = new ArrayList<>();
        for (Key key : some(CELLS)) {
            operations.add(new Transaction.Get(key));
            operations.add(new Transaction.Put(key, name.getBytes(UTF_8), 0, false));
        }
        write(name, new Transaction(List.of(), operations), Map.of(), then);
    }

    void readSome(Runnable then) {
        read(some(random.nextBoolean() ? LISTS : CELLS), false, _ -> then.run());
    }

    void putAtQuorum(Runnable then) {
        String name = "w" + names++;
        Key key = CELLS.get(random.nextInt(CELLS.size()));
        begin(name, Map.of(), Set.of(key.toString()));
        client.send(
                request -> new Command.Put(key, name.getBytes(UTF_8), new byte[0], 0, request),
                ConsistencyLevel.QUORUM,
                outcome -> {
                    end(name, outcome, Map.of());
                    then.run();
                });
    }

    void getAtQuorum(Runnable then) {
        Key key = some(random.nextBoolean() ? LISTS : CELLS).getFirst();
        long invoked = cluster.world.nanos();
        client.send(request -> new Command.Get(key, request), ConsistencyLevel.QUORUM, outcome -> {
            if (outcome instanceof Outcome.Read read) {
                Transaction.Result found = read.siblings().stream()
                        .findFirst()
                        .map(live -> new Transaction.Result(true, live.value(), live.version(), 0))
                        .orElse(new Transaction.Result(false, new byte[0], 0, 0));
                addRead(invoked, List.of(key), List.of(found));
            }
            then.run();
        });
    }

    /** The last read, which reveals lost writes. */
    void readAll(Runnable then) {
        read(Stream.concat(LISTS.stream(), CELLS.stream()).toList(), true, _ -> then.run());
    }

    Optional<String> violation() {
        unsettled.forEach((name, write) -> {
            if (versions.containsKey(name)) {
                history.add(new TxnHistory.Txn(
                        name, write.invokedNanos(), Long.MAX_VALUE, write.reads(), write.writes(), versions.get(name)));
            }
        });
        return history.violation();
    }

    private List<Key> some(List<Key> all) {
        List<Key> keys = new ArrayList<>(all);
        Collections.shuffle(keys, random);
        return keys.subList(0, 1 + random.nextInt(3));
    }

    private void read(List<Key> keys, boolean insists, Consumer<@Nullable List<Transaction.Result>> then) {
        long invoked = cluster.world.nanos();
        Transaction txn = new Transaction(
                List.of(),
                keys.stream().<Transaction.Operation>map(Transaction.Get::new).toList());
        send(txn, insists, outcome -> {
            List<Transaction.Result> found =
                    outcome instanceof Outcome.Committed committed ? committed.results() : null;
            if (found != null) {
                addRead(invoked, keys, found);
            }
            then.accept(found);
        });
    }

    private void send(Transaction txn, boolean insists, Consumer<Outcome> then) {
        if (insists) {
            client.sendUntilEvaluated(txn, then);
        } else {
            client.send(txn, then);
        }
    }

    private void addRead(long invoked, List<Key> keys, List<Transaction.Result> found) {
        history.add(new TxnHistory.Txn("read", invoked, cluster.world.nanos(), observe(keys, found), Set.of(), 0));
    }

    private void write(String name, Transaction txn, Map<String, Long> conditions, Runnable then) {
        begin(
                name,
                conditions,
                txn.operations().stream()
                        .map(operation -> operation.key().toString())
                        .collect(Collectors.toSet()));
        send(txn, random.nextBoolean(), outcome -> {
            Map<String, Long> reads = new TreeMap<>(conditions);
            for (int i = 0;
                    outcome instanceof Outcome.Committed committed
                            && i < txn.operations().size();
                    i++) {
                if (txn.operations().get(i) instanceof Transaction.Get(Key key)) {
                    reads.putAll(
                            observe(List.of(key), List.of(committed.results().get(i))));
                }
            }
            cluster.reachedIf(
                    outcome instanceof Outcome.NotApplied error && error.reason() == Reason.CONDITION_FAILED,
                    Mark.TXN_CONDITION_FAILED);
            end(name, outcome, reads);
            then.run();
        });
    }

    private void begin(String name, Map<String, Long> reads, Set<String> writes) {
        unsettled.put(name, new TxnHistory.Txn(name, cluster.world.nanos(), Long.MAX_VALUE, reads, writes, 0));
    }

    private void end(String name, Outcome outcome, Map<String, Long> reads) {
        TxnHistory.Txn write = outcome instanceof Outcome.Unknown ? null : unsettled.remove(name);
        long version = switch (outcome) {
            case Outcome.Applied applied -> applied.version();
            case Outcome.Committed committed -> committed.version();
            default -> 0;
        };
        if (write != null && version != 0) {
            recordVersion(name, version);
            history.add(new TxnHistory.Txn(
                    name, write.invokedNanos(), cluster.world.nanos(), reads, write.writes(), version));
        }
    }

    private Map<String, Long> observe(List<Key> keys, List<Transaction.Result> found) {
        Map<String, Long> reads = new TreeMap<>();
        for (int i = 0; i < keys.size(); i++) {
            reads.put(keys.get(i).toString(), found.get(i).version());
            if (found.get(i).found()) {
                String value = new String(found.get(i).value(), UTF_8);
                recordVersion(
                        value.substring(value.lastIndexOf(' ') + 1),
                        found.get(i).version());
            }
        }
        return reads;
    }

    private void recordVersion(String name, long version) {
        Long earlier = versions.putIfAbsent(name, version);
        if (earlier != null && earlier != version) {
            cluster.reportViolation("write " + name + " has the versions " + earlier + " and " + version);
        }
    }
}
