package io.kvcluster.node.coordinator;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.command.TxnEvaluator;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.node.seams.memory.Priority;
import io.kvcluster.node.version.ContextToken;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.wire.ResponseCodec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Serves a transaction without writes by strong reads, so that it promotes no key and works in a read-only cluster. Two
 * equal passes over its keys show a state that existed between them. Keys that keep changing are left out of the passes,
 * and are read at one instant between two of them. Confined to one loop once it has started.
 *
 * <p><b>Must</b>: a pass or such a read starts only after the previous one has ended.
 */
final class ReadOnlyTransaction {
    /** Allows two comparisons to fail. */
    private static final int MAX_PASSES = 3;

    /** @param token covers tombstones, so it shows a key that was created and deleted between the passes */
    private record Seen(ByteString token, long version) {}

    private final Coordinator coordinator;
    private final Loop loop;
    private final Command.Txn command;
    private final Map<Key, Boolean> keys;
    private final MemoryLease memory;
    private final Consumer<Outcome> done;
    private final Map<Key, TxnEvaluator.Value> values = new HashMap<>();
    private final Map<Key, Integer> sizes = new HashMap<>();

    /** The keys that keep changing. Only these are locked, and thereby promoted, and only if there are several. */
    private final List<Key> busy = new ArrayList<>(0);

    private Map<Key, Seen> previous = Map.of();
    private Map<Key, Seen> current = Map.of();
    private long valueBytes;
    private int passes;
    private boolean ended;

    ReadOnlyTransaction(
            Coordinator coordinator, Loop loop, Command.Txn command, MemoryLease memory, Consumer<Outcome> done) {
        this.coordinator = coordinator;
        this.loop = loop;
        this.command = command;
        this.keys = command.transaction().keys();
        this.memory = memory;
        this.done = done;
    }

    void startPass() {
        passes++;
        previous = current;
        current = new HashMap<>();
        values.clear();
        sizes.clear();
        valueBytes = 0;
        if (busy.isEmpty()) {
            readOtherKeys();
        } else if (busy.size() == keys.size()) {
            lockAllKeys();
        } else if (busy.size() == 1) {
            read(busy.getFirst(), _ -> readOtherKeys());
        } else {
            readBusyKeys();
        }
    }

    private void readOtherKeys() {
        for (Key key : keys.keySet()) {
            if (!busy.contains(key)) {
                read(key, read -> add(key, read));
            }
        }
    }

    private void read(Key key, Consumer<Outcome.Read> then) {
        coordinator.execute(
                new Command.Get(key, command.request()),
                outcome -> loop.post(() -> {
                    if (ended) {
                        return;
                    }
                    if (!(outcome instanceof Outcome.Read read)) {
                        respond(outcome);
                    } else if (ResponseCodec.newestLiveVersion(read)
                            .map(live -> keepOrFail(key, live))
                            .orElse(true)) {
                        then.accept(read);
                    }
                }));
    }

    private void readBusyKeys() {
        Transaction gets = new Transaction(
                List.of(),
                busy.stream().<Transaction.Operation>map(Transaction.Get::new).toList());
        coordinator.execute(
                new Command.Txn(gets, command.request().forwardingToLeader()),
                outcome -> loop.post(() -> onBusyKeys(outcome)));
    }

    private void onBusyKeys(Outcome outcome) {
        if (outcome instanceof Outcome.NotApplied error && error.reason() == Reason.TXN_TOO_LARGE) {
            lockAllKeys(); // The transaction may need fewer of the values.
        } else if (outcome instanceof Outcome.Committed committed) {
            for (int i = 0; i < busy.size(); i++) {
                Transaction.Result found = committed.results().get(i);
                Outcome.Version live = new Outcome.Version(
                                found.version(), found.value(), false, found.expiresAtMillis())
                        .with(found.value(), found.type());
                if (found.found() && !keepOrFail(busy.get(i), live)) {
                    return;
                }
            }
            readOtherKeys();
        } else {
            respond(outcome);
        }
    }

    private void lockAllKeys() {
        end(() -> coordinator.execute((Command.Txn) command.forwardingToLeader(), done));
    }

    private void add(Key key, Outcome.Read read) {
        long version = ResponseCodec.newestLiveVersion(read)
                .map(Outcome.Version::version)
                .orElse(0L);
        current.put(key, new Seen(UnsafeByteOperations.unsafeWrap(read.contextToken()), version));
        if (current.size() + busy.size() == keys.size()) {
            endPass(read.servedBy());
        }
    }

    private void endPass(Outcome.ServingInfo servedBy) {
        List<Key> changed = keys.keySet().stream()
                .filter(key -> current.containsKey(key) && !current.get(key).equals(previous.get(key)))
                .toList();
        if (keys.size() == 1 || changed.isEmpty()) {
            Outcome outcome = evaluate(servedBy);
            if (outcome instanceof Outcome.NotApplied error && needsLeader(error)) {
                lockAllKeys();
            } else {
                respond(outcome);
            }
            return;
        }
        if (passes >= MAX_PASSES) {
            busy.addAll(changed);
        }
        startPass();
    }

    /** Returns false after responding, if there is no memory. Values beyond the limit are only counted. */
    private boolean keepOrFail(Key key, Outcome.Version live) {
        int size = Objects.requireNonNull(keys.get(key)) ? live.length() : 0;
        sizes.put(key, size);
        valueBytes += size;
        boolean needed = size > 0 && valueBytes <= Limits.TXN_BYTES;
        values.put(
                key,
                new TxnEvaluator.Value(
                        needed ? live.value() : new byte[0], live.version(), live.expiresAtMillis(), live.type()));
        if (needed && !memory.tryGrowTo(valueBytes, Priority.forSize(valueBytes))) {
            respond(new Outcome.NotApplied(
                    Reason.OVERLOADED,
                    true,
                    "this node has no memory for the values of the transaction; retry with backoff"));
        }
        return !ended;
    }

    private Outcome evaluate(Outcome.ServingInfo servedBy) {
        long nowMillis = Hlc.millis(coordinator.node.hlc().current());
        return switch (TxnEvaluator.evaluate(
                command.transaction(),
                values,
                key -> sizes.getOrDefault(key, 0),
                this::goneVersion,
                0,
                nowMillis,
                () -> false)) {
            case TxnEvaluator.Failed(Outcome.NotApplied error) -> error;
            case TxnEvaluator.Succeeded succeeded -> new Outcome.Committed(0, succeeded.results(), servedBy, false);
        };
    }

    /** Only the leader can distinguish the tombstone of a delete from that of a promotion. */
    private boolean needsLeader(Outcome.NotApplied error) {
        return error.reason() == Reason.CONDITION_FAILED
                && command.transaction().conditions().get(error.index().orElseThrow())
                        instanceof Transaction.IfUnchanged;
    }

    /** A busy key has changed since the transaction began. */
    private long goneVersion(Key key) {
        Seen seen = current.get(key);
        return seen == null
                ? Long.MAX_VALUE
                : ContextToken.greatestHlc(seen.token().toByteArray());
    }

    private void respond(Outcome outcome) {
        end(() -> done.accept(outcome));
    }

    private void end(Runnable then) {
        ended = true;
        memory.closeFor(then);
    }
}
