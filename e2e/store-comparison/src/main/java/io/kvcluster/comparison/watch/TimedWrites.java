package io.kvcluster.comparison.watch;

import io.kvcluster.client.bench.Load;
import io.kvcluster.client.bench.Pace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Writes at a fixed rate, and matches each write with the first event that has its version or a later one. */
final class TimedWrites implements Store.Listener {
    static final int WRITES_PER_SECOND = 1_000;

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

    TimedWrites(Store store) {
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
 Queue<Write> writes = new ConcurrentLinkedQueue<>();
 Load.run(new Pace.Open(WRITES_PER_SECOND), Duration.ofNanos((long) (seconds * 1e9)), (_, due) -> {
 int key = nextKey++ % Keys.COUNT;
 return store.put(Keys.name(key)).thenAccept(version -> writes.add(new Write(key, version, due, System.nanoTime())));
 });
        writes.forEach(write -> delivered.await(write.key(), write.version()));
        synchronized (events) {
            List<Timing> timings = writes.stream().map(this::timing).toList();
            events.clear();
            return timings;
        }
    }


    private Timing timing(Write write) {
        Event first = events.get(write.key()).stream()
                .filter(event -> event.version() >= write.version())
                .findFirst()
                .orElseThrow();
        return new Timing(write.due(), write.acknowledged(), first.arrived());
    }
}
