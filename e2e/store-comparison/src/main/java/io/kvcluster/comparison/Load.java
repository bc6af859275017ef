package io.kvcluster.comparison;

import com.google.common.collect.ImmutableMap;
import io.kvcluster.client.bench.KeyDistribution;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.HdrHistogram.ConcurrentHistogram;

/** Runs a {@link Workload} in a closed loop of blocking callers. */
final class Load {

    private static final int CALLERS = 50;
    private static final int LOAD_KEYS = 100;
    private static final int MAX_SCAN_KEYS = 100;
    private static final int SEVERAL_KEYS = 16;
    private static final int WIDE_KEYS = 128;
    private static final int LATEST_KEYS = 400;

    private final Workload workload;
    private final String prefix;
    private final List<Peer.Caller> callers = new ArrayList<>();
    private final KeyDistribution.Chooser keys;
    private final KeyDistribution.Chooser ages = KeyDistribution.ZIPFIAN.over(LATEST_KEYS);
    private final byte[] value;
    /** The number of keys that each caller has inserted. */
    private final long[] inserted = new long[CALLERS];

    private int rounds;

    Load(Peer peer, String store, Workload workload) {
        this.workload = workload;
        this.prefix = workload.prefix(store);
        this.keys = (workload.isUniform() ? KeyDistribution.UNIFORM : KeyDistribution.ZIPFIAN)
                .over(Math.max(1, workload.keys()));
        byte[] randomBytes = new byte[workload.valueBytes()];
        new SplittableRandom(1).nextBytes(randomBytes);
        this.value = workload.hasCounters() ? new byte[] {'0'} : randomBytes;
        for (int i = 0; i < CALLERS; i++) {
            callers.add(peer.caller(workload));
        }
    }

    /** Runs the workload and returns the latencies in microseconds. Each round chooses other keys. */
    ConcurrentHistogram run(double seconds) throws Exception {
        ConcurrentHistogram micros = new ConcurrentHistogram(60_000_000L, 3);
        AtomicReference<Exception> failed = new AtomicReference<>();
        long end = System.nanoTime() + (long) (seconds * 1e9);
        int round = rounds++;
        each(
                (caller, number) -> {
                    SplittableRandom random = new SplittableRandom(round * CALLERS + number);
                    while (System.nanoTime() < end
                            && failed.get() == null
                            && (number == 0 || !workload.hasOneCaller())) {
                        long began = System.nanoTime();
                        execute(caller, number, random);
                        micros.recordValue(Math.min(60_000_000L, (System.nanoTime() - began) / 1_000));
                    }
                },
                failed);
        return micros;
    }

    private void execute(Peer.Caller caller, int number, SplittableRandom random) throws Exception {
        Workload.Operation operation = random.nextDouble() < workload.share() ? workload.first() : workload.second();
        switch (operation) {
            case READ -> read(caller, loadedKey(random));
            // The key may have expired while another store was measured.
            case READ_LATEST -> caller.get(insertedKey(number, Math.max(0, inserted[number] - 1 - ages.next(random))));
            case SCAN -> caller.scan(prefix, loadedKey(random), 1 + random.nextInt(MAX_SCAN_KEYS));
            case UPDATE -> caller.put(loadedKey(random), value);
            case INSERT -> caller.put(insertedKey(number, inserted[number]++), value);
            case INCREMENT -> caller.add(Map.of(loadedKey(random), 1L));
            case TRANSFER -> {
                List<String> pair = loadedKeys(random, 2);
                caller.add(ImmutableMap.of(pair.getFirst(), -1L, pair.getLast(), 1L));
            }
            case UPDATE_PAIR -> caller.putAll(loadedKeys(random, 2), value);
            case UPDATE_SEVERAL -> caller.putAll(loadedKeys(random, SEVERAL_KEYS), value);
            case UPDATE_WIDE -> caller.putAll(loadedKeys(random, WIDE_KEYS), value);
            case READ_THEN_UPDATE -> {
                String key = loadedKey(random);
                read(caller, key);
                caller.put(key, value);
            }
        }
    }

    private String loadedKey(SplittableRandom random) {
        return workload.key(prefix, keys.next(random));
    }

    private List<String> loadedKeys(SplittableRandom random, int count) {
        return Stream.generate(() -> loadedKey(random)).distinct().limit(count).toList();
    }

    private String insertedKey(int caller, long number) {
        return workload.key(prefix, workload.keys() + number * CALLERS + caller);
    }

    private static void read(Peer.Caller caller, String key) throws Exception {
        if (!caller.get(key)) {
            throw new IllegalStateException("the loaded key " + key + " was not found");
        }
    }

    /** Puts every key once. */
    void fill() throws Exception {
        each(
                (caller, number) -> {
                    for (int first = number * LOAD_KEYS; first < workload.keys(); first += CALLERS * LOAD_KEYS) {
                        IntStream keys = IntStream.range(first, Math.min(first + LOAD_KEYS, workload.keys()));
                        caller.load(
                                keys.mapToObj(key -> workload.key(prefix, key)).toList(), value);
                    }
                },
                new AtomicReference<>());
    }

    /** Updates randomly chosen keys, this percentage of their number in total. */
    void overwrite(int percent) throws Exception {
        each(
                (caller, number) -> {
                    SplittableRandom random = new SplittableRandom(-1 - number);
                    for (long i = number; i < (long) workload.keys() * percent / 100; i += CALLERS) {
                        caller.put(loadedKey(random), value);
                    }
                },
                new AtomicReference<>());
    }

    private interface Work {
        void run(Peer.Caller caller, int number) throws Exception;
    }

    private void each(Work work, AtomicReference<Exception> failed) throws Exception {
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < callers.size(); i++) {
            int number = i;
            Peer.Caller caller = callers.get(i);
            threads.add(Thread.ofPlatform().start(() -> {
                try {
                    work.run(caller, number);
                } catch (Exception e) {
                    failed.compareAndSet(null, e);
                }
            }));
        }
        for (Thread thread : threads) {
            thread.join();
        }
        if (failed.get() != null) {
            throw failed.get();
        }
    }
}
