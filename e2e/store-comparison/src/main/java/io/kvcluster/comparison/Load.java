package io.kvcluster.comparison;

import io.kvcluster.client.bench.KeyDistribution;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import org.HdrHistogram.ConcurrentHistogram;

/** A closed-loop workload of blocking callers on keys with a Zipfian distribution. */
final class Load {
    private static final int KEYS = 20_000;
    private static final int VALUE_BYTES = 1_024;

    private final String prefix;
    private final List<Peer.Caller> callers = new ArrayList<>();
    private final double reads;
    private final KeyDistribution.Chooser keys = KeyDistribution.ZIPFIAN.over(KEYS);
    private final byte[] value = new byte[VALUE_BYTES];

    /**
     * @param prefix key prefix; each consistency level needs its own, because a key written at {@code strong} stays
     *     Raft-owned
     * @param reads fraction of operations that are reads
     */
    Load(Peer peer, String prefix, int callers, double reads) {
        this.prefix = prefix;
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
                        String key = key(keys.next(random));
                        long began = System.nanoTime();
                        if (random.nextDouble() < reads) {
                            caller.get(key);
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
                    for (int key = number; key < KEYS; key += callers.size()) {
                        caller.put(key(key), value);
                    }
                },
                new AtomicReference<>());
    }

    private String key(int number) {
        return prefix + number;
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
