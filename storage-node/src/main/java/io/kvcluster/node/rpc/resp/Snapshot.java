package io.kvcluster.node.rpc.resp;

import com.google.common.hash.Hashing;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Program;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.command.TxnEvaluator.Value;
import io.kvcluster.node.rpc.ResponseMemory;
import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.node.seams.memory.Priority;
import io.kvcluster.node.wire.ResponseCodec;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads keys at one instant if no transaction can: they exceed its limits, or a link writes them (ADR 58). Two equal passes
 * over the keys show a state that existed between them. Keys that keep changing are left out, and one request reads them
 * between the passes.
 *
 * <p><b>Must</b>: a pass or such a request starts only after the previous one has ended.
 */
final class Snapshot {
    /** Allows for keys that keep changing, even if the passes take longer than a deadline. */
    private static final int MIN_PASSES = 6;

    /** The heap of a key's place in the arrays. */
    private static final int KEY_BYTES = 24;

    /** The heap of a value besides its bytes. */
    private static final int VALUE_BYTES = 96;

    /** The keys that have a value. It is empty if only its existence matters. */
    final Map<Key, Value> stored = new HashMap<>();

    private final RespServices services;
    private final Submitter submitter;
    private final Scheduler loop;
    private final Client client;
    private final Map<Key, Program.Use> uses;
    private final List<Key> keys;
    private final int maxValueBytes;
    private final MemoryLease memory;
    private final long deadlineNanos;

    // These arrays and sets are indexed like the keys.
    private final long[] fingerprints;
    private final long[] latestHlcs;
    private final BitSet everChanged = new BitSet();
    private final BitSet busy = new BitSet();

    private int maxBusy = Limits.TXN_KEYS;
    private long valueBytes;
    private int passes;
    private boolean changed;
    private boolean keptChanging;

    /** @param memory holds the values */
    Snapshot(
            RespServices services,
            Submitter submitter,
            Scheduler loop,
            Client client,
            Map<Key, Program.Use> uses,
            int maxValueBytes,
            MemoryLease memory) {
        this.services = services;
        this.submitter = submitter;
        this.loop = loop;
        this.client = client;
        this.uses = uses;
        this.keys = List.copyOf(uses.keySet());
        this.maxValueBytes = maxValueBytes;
        this.memory = memory;
        this.deadlineNanos = services.newDeadline();
        this.fingerprints = new long[keys.size()];
        this.latestHlcs = new long[keys.size()];
    }

    static @Nullable Value valueOf(Outcome.Read read) {
        Outcome.Version live = ResponseCodec.newestLiveVersion(read).orElse(null);
        return live == null ? null : new Value(live.value(), live.version(), live.expiresAtMillis(), live.type());
    }

    private static @Nullable Value valueOf(Transaction.Result result) {
        return result.found()
                ? new Value(result.value(), result.version(), result.expiresAtMillis(), result.type())
                : null;
    }

    /** Differs after any change of the key. The token covers tombstones, and the live version shows an expiry. */
    static long fingerprint(Outcome.Read read) {
        return Hashing.farmHashFingerprint64().hashBytes(read.contextToken()).asLong()
                + ResponseCodec.newestLiveVersion(read)
                        .map(Outcome.Version::version)
                        .orElse(0L);
    }

    /** The timestamp of the key's latest write or delete; 0 if there is none. */
    long latestHlc(Key key) {
        return latestHlcs[keys.indexOf(key)];
    }

    /** @param done receives null when {@link #stored} is complete, or the failure */
    void read(Consumer<@Nullable Outcome> done) {
        passes++;
        changed = false;
        readBusyKeys(failure -> {
            if (failure == null) {
                Parallel.run(keys.size(), Parallel.WIDE, this::readUnlessBusy, ofPass -> endPass(ofPass, done));
            } else {
                done.accept(failure);
            }
        });
    }

    /** Whether the read failed because no two passes found the same values. */
    boolean keptChanging() {
        return keptChanging;
    }

    private void endPass(@Nullable Outcome failure, Consumer<@Nullable Outcome> done) {
        boolean mayTear = passes >= MIN_PASSES && services.settings().splitLargeTransactions();
        if (failure != null || (passes > 1 && !changed) || mayTear) {
            done.accept(failure);
        } else if (passes >= MIN_PASSES && deadlineNanos - services.clock().nanos() < Programs.LAST_RUN_NANOS) {
            keptChanging = true;
            done.accept(new Outcome.NotApplied(
                    Reason.TIMEOUT,
                    true,
                    "the " + keys.size() + " keys kept changing, so they could not be read at one instant"));
        } else {
            read(done);
        }
    }

    private void readUnlessBusy(int index, Consumer<@Nullable Outcome> done) {
        if (busy.get(index)) {
            done.accept(null);
            return;
        }
        long before = fingerprints[index];
        readKey(index, failure -> {
            if (passes > 1 && fingerprints[index] != before) {
                changed = true;
                // A key that changes only once would lengthen the passes for nothing.
                busy.set(index, everChanged.get(index) && busy.cardinality() < maxBusy);
                everChanged.set(index);
            }
            done.accept(failure);
        });
    }

    private void readKey(int index, Consumer<@Nullable Outcome> done) {
        if (loop.isClosed()) {
            done.accept(Listings.CLOSED);
            return;
        }
        submitter.read(client, keys.get(index), services.newDeadline(), outcome -> {
            if (outcome instanceof Outcome.Read read) {
                fingerprints[index] = fingerprint(read);
                latestHlcs[index] = services.cluster().latestHlc(read);
                keep(keys.get(index), valueOf(read));
                done.accept(checkSize());
            } else {
                done.accept(outcome);
            }
        });
    }

    private void readBusyKeys(Consumer<@Nullable Outcome> done) {
        if (busy.cardinality() <= 1) {
            Parallel.run(busy.cardinality(), (_, ended) -> readKey(busy.nextSetBit(0), ended), done);
            return;
        }
        List<Transaction.Operation> gets = busy.stream()
                .<Transaction.Operation>mapToObj(index -> new Transaction.Get(keys.get(index)))
                .toList();
        Command.Txn txn = new Command.Txn(
                new Transaction(List.of(), gets), Submitter.request(ConsistencyLevel.STRONG, services.newDeadline()));
        submitter.submit(client, txn, outcome -> {
            if (outcome instanceof Outcome.Committed committed) {
                for (int i = 0; i < gets.size(); i++) {
                    keep(gets.get(i).key(), valueOf(committed.results().get(i)));
                }
                done.accept(checkSize());
            } else if (outcome instanceof Outcome.NotApplied refused && !refused.retryable()) {
                // Their values are too large for a transaction, or a link writes them. A plain read serves one key.
                busy.clear();
                maxBusy = 1;
                done.accept(null);
            } else {
                done.accept(outcome);
            }
        });
    }

    private void keep(Key key, @Nullable Value live) {
        Value kept = live == null || Objects.requireNonNull(uses.get(key)).needsValue()
                ? live
                : new Value(new byte[0], live.version(), live.expiresAtMillis(), live.type());
        Value replaced = kept == null ? stored.remove(key) : stored.put(key, kept);
        valueBytes += (kept == null ? 0 : kept.bytes().length) - (replaced == null ? 0 : replaced.bytes().length);
    }

    private @Nullable Outcome checkSize() {
        if (valueBytes > maxValueBytes) {
            return Programs.tooLarge("values of more than " + maxValueBytes + " bytes");
        }
        long bytes = valueBytes + (long) VALUE_BYTES * stored.size() + (long) KEY_BYTES * keys.size();
        return memory.tryGrowTo(bytes, Priority.forSize(bytes)) ? null : ResponseMemory.FULL;
    }
}
