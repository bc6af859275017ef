package io.kvcluster.comparison;

import io.kvcluster.client.bench.KeyDistribution;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.HdrHistogram.ConcurrentHistogram;

/** A closed-loop workload of blocking callers on a {@link DataSet}. */
final class Load {
    private static final int LOAD_KEYS = 100;

    private final DataSet data;
    private final List<Peer.Caller> callers = new ArrayList<>();
    private final double reads;
    private final KeyDistribution.Chooser keys;
    private final byte[] value;

    /** @param reads fraction of operations that are reads */
    Load(Peer peer, DataSet data, int callers, double reads) {
        this.data = data;
        this.keys = (data.uniform() ? KeyDistribution.UNIFORM : KeyDistribution.ZIPFIAN).over(data.keys());
        this.value = new byte[data.valueBytes()];
        this.reads = reads;
        new SplittableRandom(1).nextBytes(value);
        for (int i = 0; i < callers; i++) {
            this.callers.add(peer.caller());
        }
    }

    /** Runs the workload and returns the latencies in microseconds. */
    ConcurrentHistogram run(double seconds) throws Exception {
        ConcurrentHistogram micros = new ConcurrentHistogram(60_000_000L, 3);
        AtomicReference<Exception> failed = new AtomicReference<>();
        long end = System.nanoTime() + (long) (seconds * 1e9);
        each(
                (caller, number) -> {
                    SplittableRandom random = new SplittableRandom(number);
                    while (System.nanoTime() < end && failed.get() == null) {
                        String key = data.key(keys.next(random));
                        long began = System.nanoTime();
                        if (random.nextDouble() < reads) {
                            if (!caller.get(key)) {
                                throw new IllegalStateException("the loaded key " + key + " was not found");
                            }
                        } else {
                            caller.put(key, value);
                        }
                        micros.recordValue(Math.min(60_000_000L, (System.nanoTime() - began) / 1_000));
                    }
                },
                failed);
        return micros;
    }

    /** Puts every key once. */
    void fill() throws Exception {
        each(
                (caller, number) -> {
                    for (int first = number * LOAD_KEYS; first < data.keys(); first += callers.size() * LOAD_KEYS) {
                        IntStream keys = IntStream.range(first, Math.min(first + LOAD_KEYS, data.keys()));
                        caller.load(keys.mapToObj(data::key).toList(), value);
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
