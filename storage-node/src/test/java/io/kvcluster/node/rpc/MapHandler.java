package io.kvcluster.node.rpc;

import com.google.common.collect.Maps;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.CommandHandler;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyFinder;
import io.kvcluster.node.command.KeyLister;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.command.TxnEvaluator;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A map-backed command handler for the tests of the rpc package. A test can make it return another outcome, respond
 * later or never respond.
 */
public final class MapHandler implements CommandHandler, KeyLister, KeyFinder {
    public static final Outcome.ServingInfo SERVING_INFO =
            new Outcome.ServingInfo("demo-0", ConsistencyLevel.QUORUM, 2, 7);

    public final Map<Key, byte[]> values = new ConcurrentHashMap<>();
    public final Queue<Command> receivedCommands = new ConcurrentLinkedQueue<>();
    private final AtomicLong versions = new AtomicLong(1L << 60);
    private volatile BiConsumer<Command, Consumer<Outcome>> behaviour = this::serve;

    @Override
    public void handle(Command command, Consumer<Outcome> done) {
        receivedCommands.add(command);
        behaviour.accept(command, done);
    }

    /** All keys are in partition 0. This node is not a replica of any other partition. */
    @Override
    public void list(KeyLister.Query query, Consumer<KeyLister.Result> done) {
        if (query.partition() > 0) {
            done.accept(new KeyLister.Result.Refused(new Outcome.NotApplied(Reason.NOT_A_REPLICA, false, "no copy")));
            return;
        }
        List<Key> following = values.keySet().stream()
                .sorted((a, b) -> Arrays.compareUnsigned(a.bytes(), b.bytes()))
                .filter(key -> query.after().isEmpty()
                        || Arrays.compareUnsigned(
                                        key.bytes(), query.after().get().bytes())
                                > 0)
                .toList();
        done.accept(new KeyLister.Result.Page(
                following.subList(0, Math.min(query.limit(), following.size())),
                List.of(),
                following.size() <= query.limit(),
                7,
                new KeyLister.Source("00000000000000a1", 7, false, false)));
    }

    /** A full page always has a continuation key, even if no live key follows, as when the next key is deleted. */
    @Override
    public void find(KeyFinder.Query query, Consumer<KeyFinder.Result> done) {
        List<Key> found = values.keySet().stream()
                .sorted()
                .filter(key -> Arrays.equals(Arrays.copyOf(key.bytes(), query.prefix().length), query.prefix()))
                .filter(key ->
                        query.after().isEmpty() || key.compareTo(query.after().get()) > 0)
                .limit(query.limit())
                .toList();
        done.accept(new KeyFinder.Result.Page(
                found, found.size() < query.limit() ? Optional.empty() : Optional.of(found.getLast()), 7));
    }

    public void respondWith(Outcome outcome) {
        behaviour = (_, done) -> done.accept(outcome);
    }

    public void handleWith(BiConsumer<Command, Consumer<Outcome>> how) {
        behaviour = how;
    }

    public void reset() {
        behaviour = this::serve;
        receivedCommands.clear();
        values.clear();
    }

    /** Overrides the outcome of each command for which the function returns a non-null value. */
    public void overrideOutcome(Function<Command, Outcome> override) {
        behaviour = (command, done) -> {
            Outcome outcome = override.apply(command);
            if (outcome == null) {
                serve(command, done);
            } else {
                done.accept(outcome);
            }
        };
    }

    private void serve(Command command, Consumer<Outcome> done) {
        done.accept(
                switch (command) {
                    case Command.Get get -> {
                        byte[] value = values.get(get.key());
                        yield value == null
                                ? new Outcome.Read(List.of(), new byte[] {9, 9}, SERVING_INFO)
                                : new Outcome.Read(
                                        List.of(new Outcome.Version(1L << 60, value, false)),
                                        new byte[] {1, 2},
                                        SERVING_INFO);
                    }
                    case Command.Put put -> {
                        values.put(put.key(), put.value());
                        yield new Outcome.Applied(versions.incrementAndGet(), new byte[] {1, 2}, SERVING_INFO);
                    }
                    case Command.Txn txn -> evaluate(txn.transaction());
                    case Command.Delete delete -> {
                        values.remove(delete.key());
                        yield new Outcome.Applied(versions.incrementAndGet(), new byte[] {3}, SERVING_INFO);
                    }
                });
    }

    private Outcome evaluate(Transaction txn) {
        long version = versions.incrementAndGet();
        Map<Key, TxnEvaluator.Value> stored =
                Maps.transformValues(values, bytes -> new TxnEvaluator.Value(bytes, 1L << 60, 0));
        return switch (TxnEvaluator.evaluate(txn, stored, _ -> 0, version, 0)) {
            case TxnEvaluator.Failed failed -> failed.error();
            case TxnEvaluator.Succeeded(var writes, var results) -> {
                writes.forEach((key, after) -> values.compute(
                        key, (_, _) -> after.map(TxnEvaluator.Value::bytes).orElse(null)));
                yield new Outcome.Committed(writes.isEmpty() ? 0 : version, results, SERVING_INFO, false);
            }
        };
    }
}
