package io.kvcluster.e2e.watch;

import com.google.protobuf.ByteString;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Watch;
import io.kvcluster.client.WatchEvent;
import io.kvcluster.client.WatchException;
import io.kvcluster.client.WatchOptions;
import io.kvcluster.e2e.traffic.SizedValues;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Lists and watches a prefix with its own Java client, and records every event. */
public final class RecordingWatcher implements AutoCloseable {
    /** The time between closing a watch and resuming it, in which changes accumulate. */
    private static final Duration CLOSED_FOR = Duration.ofSeconds(2);

    private static final Duration OPEN_TIMEOUT = Duration.ofMinutes(2);

    private final String name;
    private final KvClient client;
    private final WatchOptions options;
    private final Duration openFor;
    private final List<Received> events = Collections.synchronizedList(new ArrayList<>());
    private final AtomicInteger reopened = new AtomicInteger();
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile String failure = "";

    private RecordingWatcher(String name, KvClient client, String prefix, Duration openFor) {
        this.name = name;
        this.client = client;
        this.options =
                WatchOptions.prefix(ByteString.copyFromUtf8(prefix)).withList().within(OPEN_TIMEOUT);
        this.openFor = openFor;
    }

    /** Opens one watch, which reconnects by itself. The client is closed with the watcher. */
    public static RecordingWatcher continuous(String name, KvClient client, String prefix) {
        return intermittent(name, client, prefix, Duration.ofDays(1));
    }

    /** Closes the watch one interval after it has caught up, even within a batch, and later resumes from its token. */
    static RecordingWatcher intermittent(String name, KvClient client, String prefix, Duration interval) {
        RecordingWatcher watcher = new RecordingWatcher(name, client, prefix, interval);
        Thread.ofPlatform().daemon().name("watcher " + name).start(watcher::run);
        return watcher;
    }

    public WatchLog log() {
        return new WatchLog(name, events, reopened.get(), failure);
    }

    private void run() {
        try {
            String token = record("");
            while (!closed.await(CLOSED_FOR.toMillis(), TimeUnit.MILLISECONDS)) {
                reopened.incrementAndGet();
                token = record(token);
            }
        } catch (WatchException e) {
            failure = e.reason() + ": " + e.getMessage();
        } catch (InterruptedException | RuntimeException e) {
            failure = e.toString();
        }
    }

    /** Returns the watch's last token. */
    private String record(String token) throws InterruptedException {
        try (Watch watch = client.watch(options.resuming(token))) {
            watch.onReconnect(error -> events.add(new Received.Disconnected(error.reason())));
            WatchEvent event;
            do {
                event = watch.next();
                add(event);
            } while (!(event instanceof WatchEvent.Synced));
            long endNanos = System.nanoTime() + openFor.toNanos();
            for (long left = openFor.toNanos(); left > 0; left = endNanos - System.nanoTime()) {
                watch.next(Duration.ofNanos(left)).ifPresent(this::add);
            }
            return watch.token();
        }
    }

    /** Interns the strings, because every watcher of a long run keeps the same million events. */
    private void add(WatchEvent event) {
        switch (event) {
            case WatchEvent.Put put ->
                events.add(new Received.Put(
                        put.key().toStringUtf8().intern(),
                        SizedValues.label(put.value()).intern(),
                        put.version()));
            case WatchEvent.Delete(ByteString key, long version) ->
                events.add(new Received.Delete(key.toStringUtf8().intern(), version));
            case WatchEvent.Reset _ -> events.add(new Received.Reset());
            case WatchEvent.Synced _ -> events.add(new Received.Synced());
            case WatchEvent.Progress _ -> {}
        }
    }

    @Override
    public void close() {
        closed.countDown();
        client.close();
    }
}
