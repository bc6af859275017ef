package io.kvcluster.e2e.traffic;

import com.google.protobuf.ByteString;
import io.kvcluster.client.Increment;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.Txn;
import io.kvcluster.client.TxnOutcome;
import io.kvcluster.client.TxnResult;
import io.kvcluster.history.Action;
import io.kvcluster.history.History;
import io.kvcluster.history.Operation;
import io.kvcluster.history.Outcome;
import io.kvcluster.history.TxnHistory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Clients that run transfers, list appends and increments until they are stopped. The client resends each write until
 * its outcome is known, so the checks are exact.
 */
public final class TxnTraffic implements AutoCloseable {
    private static final int CLIENTS = 4;
    private static final int LISTS = 5;

    /** New lists start after this many appends, so that the values stay small. */
    private static final int APPENDS_PER_GENERATION = 20;

    private static final ByteString COUNTER = ByteString.copyFromUtf8("txn-counter");
    private static final RequestOptions OPTIONS = RequestOptions.DEFAULT.within(Duration.ofSeconds(5));

    /** Longer than any fault. */
    private static final Duration SETTLE_LIMIT = Duration.ofMinutes(2);

    private final KvClient client;
    private final ScheduledThreadPoolExecutor threads = new ScheduledThreadPoolExecutor(CLIENTS);
    private final TxnHistory history = new TxnHistory();

    /** By key and value, because a history allows each value once. */
    private final Map<List<String>, Operation> puts = new ConcurrentHashMap<>();

    private final Queue<Long> counted = new ConcurrentLinkedQueue<>();
    private final Queue<String> anomalies = new ConcurrentLinkedQueue<>();
    private final AtomicLong ids = new AtomicLong();
    private final AtomicLong transfers = new AtomicLong();
    private final AtomicLong appends = new AtomicLong();
    private final AtomicLong audits = new AtomicLong();

    /** @param client is closed with the traffic */
    public TxnTraffic(KvClient client, Duration pace) {
        this.client = client;
        threads.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        for (int i = 0; i < CLIENTS; i++) {
            Random random = new Random(i);
            threads.scheduleWithFixedDelay(() -> operate(random), 0, pace.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private void operate(Random random) {
        try {
            switch (random.nextInt(7)) {
                case 0, 1 -> transfer(Accounts.pair(random), 1 + random.nextInt(9));
                case 2, 3 -> append(random);
                case 4, 5 -> increment();
                default -> audit();
            }
        } catch (RuntimeException e) {
            anomalies.add("a client broke: " + e);
            throw e;
        }
    }

    private void transfer(List<ByteString> pair, long amount) {
        long invoked = System.nanoTime();
        if (settle(Accounts.transfer(pair, amount)) instanceof TxnOutcome.Applied applied) {
            transfers.incrementAndGet();
            record(invoked, Map.of(), counters(pair, applied), applied);
        }
    }

    private void increment() {
        long invoked = System.nanoTime();
        if (settle(Txn.builder().increment(COUNTER, Increment.by(1)).build()) instanceof TxnOutcome.Applied applied) {
            counted.add(applied.results().getFirst().counter());
            record(invoked, Map.of(), counters(List.of(COUNTER), applied), applied);
        }
    }

    private void audit() {
        long invoked = System.nanoTime();
        if (client.txn(Accounts.audit(), OPTIONS) instanceof TxnOutcome.Applied audit) {
            audits.incrementAndGet();
            record(invoked, versions(Accounts.KEYS, audit), Map.of(), audit);
            if (Accounts.total(audit) != 0) {
                anomalies.add("the accounts have a total of " + Accounts.total(audit));
            }
        }
    }

    /** Reads three lists and appends to two of them, which would allow write skew. */
    private void append(Random random) {
        List<ByteString> keys = new ArrayList<>(lists(appends.get() / APPENDS_PER_GENERATION));
        Collections.shuffle(keys, random);
        List<ByteString> chosen = keys.subList(0, 3);
        if (!(read(chosen) instanceof TxnOutcome.Applied before)) {
            return;
        }
        String name = "w" + ids.incrementAndGet();
        Txn.Builder txn = Txn.builder();
        Map<String, String> values = new HashMap<>();
        for (int i = 0; i < chosen.size(); i++) {
            TxnResult list = before.results().get(i);
            txn.ifVersion(chosen.get(i), list.version());
            if (i < 2) {
                values.put(chosen.get(i).toStringUtf8(), list.value().toStringUtf8() + name);
                txn.put(chosen.get(i), list.value().concat(ByteString.copyFromUtf8(name)));
            }
        }
        long invoked = System.nanoTime();
        if (settle(txn.build()) instanceof TxnOutcome.Applied applied) {
            appends.incrementAndGet();
            record(invoked, versions(chosen, before), values, applied);
        }
    }

    private static List<ByteString> lists(long generation) {
        return IntStream.range(0, LISTS)
                .mapToObj(i -> ByteString.copyFromUtf8("list-" + generation + "-" + i))
                .toList();
    }

    private TxnOutcome read(List<ByteString> keys) {
        Txn.Builder txn = Txn.builder();
        keys.forEach(txn::get);
        long invoked = System.nanoTime();
        TxnOutcome outcome = client.txn(txn.build(), OPTIONS);
        if (outcome instanceof TxnOutcome.Applied applied) {
            record(invoked, versions(keys, applied), Map.of(), applied);
        }
        return outcome;
    }

    private TxnOutcome settle(Txn txn) {
        TxnOutcome outcome = client.txn(txn, OPTIONS.within(SETTLE_LIMIT));
        if (outcome instanceof TxnOutcome.Unknown) {
            anomalies.add("an outcome is still unknown after " + SETTLE_LIMIT + ": " + outcome);
        }
        return outcome;
    }

    private static Map<String, Long> versions(List<ByteString> keys, TxnOutcome.Applied outcome) {
        return byKey(keys, outcome, TxnResult::version);
    }

    private static Map<String, String> counters(List<ByteString> keys, TxnOutcome.Applied outcome) {
        return byKey(keys, outcome, result -> Long.toString(result.counter()));
    }

    private static <T> Map<String, T> byKey(
            List<ByteString> keys, TxnOutcome.Applied outcome, Function<TxnResult, T> part) {
        return IntStream.range(0, keys.size())
                .boxed()
                .collect(Collectors.toMap(
                        i -> keys.get(i).toStringUtf8(),
                        i -> part.apply(outcome.results().get(i))));
    }

    private void record(long invoked, Map<String, Long> reads, Map<String, String> writes, TxnOutcome.Applied outcome) {
        long now = System.nanoTime();
        history.add(new TxnHistory.Txn(
                "t" + ids.incrementAndGet(), invoked, now, reads, writes.keySet(), outcome.version()));
        writes.forEach((key, value) -> puts.putIfAbsent(
                List.of(key, value),
                new Operation(ids.incrementAndGet(), "txn", key, Action.put(value), Outcome.applied(), invoked, now)));
    }

    public long transfers() {
        return transfers.get();
    }

    /** The values that were written. */
    public History writes() {
        return new History(List.copyOf(puts.values()));
    }

    /** Stops the clients, reads and writes every key once more, and returns the anomalies. Call after all faults have ended. */
    public List<String> finish() {
        threads.close();
        long before = audits.get();
        audit();
        if (audits.get() == before) {
            anomalies.add("the accounts are unreadable");
        }
        requireUnlocked(Accounts.KEYS);
        LongStream.rangeClosed(0, appends.get() / APPENDS_PER_GENERATION)
                .forEach(generation -> requireUnlocked(lists(generation)));
        increment();
        List<Long> values = counted.stream().sorted().toList();
        if (!values.equals(LongStream.rangeClosed(1, values.size()).boxed().toList())) {
            anomalies.add(values.size() + " increments were acknowledged, but " + new TreeSet<>(values).size()
                    + " values, up to " + values.getLast());
        }
        history.violation().ifPresent(anomalies::add);
        if (Stream.of(transfers.get(), appends.get(), audits.get(), (long) counted.size())
                .anyMatch(count -> count < 10)) {
            anomalies.add("too few transactions to prove anything: " + this);
        }
        return List.copyOf(anomalies);
    }

    /** The condition fails only after all keys were locked, and nothing is written. */
    private void requireUnlocked(List<ByteString> keys) {
        Txn.Builder txn = Txn.builder().ifVersion(keys.getFirst(), 1);
        keys.forEach(txn::delete);
        for (TxnOutcome outcome : List.of(read(keys), client.txn(txn.build(), OPTIONS))) {
            if (outcome instanceof TxnOutcome.NotApplied || outcome instanceof TxnOutcome.Unknown) {
                anomalies.add(keys.getFirst().toStringUtf8() + " or a key after it is not usable: " + outcome);
            }
        }
    }

    @Override
    public String toString() {
        return "%d transfers, %d audits, %d appends and %d increments"
                .formatted(transfers.get(), audits.get(), appends.get(), counted.size());
    }

    @Override
    public void close() {
        threads.close();
        client.close();
    }
}
