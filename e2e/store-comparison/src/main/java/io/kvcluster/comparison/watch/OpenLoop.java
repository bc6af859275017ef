package io.kvcluster.comparison.watch;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;

/** Writes at a fixed rate, and matches each write with the first event that has its version or a later one. */
final class OpenLoop implements Store.Listener {
    static final int WRITES_PER_SECOND = 1_000;
    private static final int MAX_IN_FLIGHT = 500;

    /** The times of one write, from {@link System#nanoTime}. It is due at its scheduled start, even if sent later. */
    record Timing(long due, long acknowledged, long delivered) {
        double millisFromAcknowledgement() {
            return Math.max(0, delivered - acknowledged) / 1e6;
        }

        double millisFromStart() {
            return (delivered - due) / 1e6;
        }

        double writeMillis() {
            return (acknowledged - due) / 1e6;
        }
    }

    private record Write(int key, long version, long due, long acknowledged) {}

    private record Event(long version, long arrived) {}

    private final Store store;
    private final DeliveredVersions delivered = new DeliveredVersions(Keys.COUNT, Keys::index);
    private final Map<Integer, List<Event>> events = new HashMap<>();
    private int nextKey;

    OpenLoop(Store store) {
        this.store = store;
    }

    @Override
    public void onPut(String key, long version) {
        Event event = new Event(version, System.nanoTime());
        synchronized (events) {
            events.computeIfAbsent(Keys.index(key), _ -> new ArrayList<>()).add(event);
        }
        delivered.onPut(key, version);
    }

    @Override
    public void onFailure(Throwable cause) {
        delivered.onFailure(cause);
    }

    /** Throws if a write fails or has no event. */
    List<Timing> run(double seconds) throws InterruptedException {
        List<Write> writes = write((int) Math.ceil(seconds * WRITES_PER_SECOND));
        writes.forEach(write -> delivered.await(write.key(), write.version()));
        synchronized (events) {
            List<Timing> timings = writes.stream().map(this::timing).toList();
            events.clear();
            return timings;
        }
    }

    private List<Write> write(int count) throws InterruptedException {
        Semaphore inFlight = new Semaphore(MAX_IN_FLIGHT);
        List<CompletableFuture<Write>> writes = new ArrayList<>(count);
        long start = System.nanoTime();
        for (int i = 0; i < count; i++) {
            long due = start + i * 1_000_000_000L / WRITES_PER_SECOND;
            while (System.nanoTime() - due < 0) {
                LockSupport.parkNanos(due - System.nanoTime());
            }
            inFlight.acquire();
            int key = nextKey++ % Keys.COUNT;
            writes.add(store.put(Keys.name(key))
                    .thenApply(version -> new Write(key, version, due, System.nanoTime()))
                    .whenComplete((_, _) -> inFlight.release()));
        }
        return writes.stream().map(CompletableFuture::join).toList();
    }

    private Timing timing(Write write) {
        Event first = events.get(write.key()).stream()
                .filter(event -> event.version() >= write.version())
                .findFirst()
                .orElseThrow();
        return new Timing(write.due(), write.acknowledged(), first.arrived());
    }
}
