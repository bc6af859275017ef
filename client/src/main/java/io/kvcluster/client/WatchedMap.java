package io.kvcluster.client;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys with a prefix, in memory, from {@link Kv#watchMap}. A background thread keeps them current, so that reading
 * configuration or a feature flag sends no request. Thread-safe.
 *
 * <p>A change arrives shortly after its write, and the keys of one transaction arrive one at a time. While the cluster is
 * unavailable, the map keeps its last values, and {@link #problem} has the cause. It then catches up by itself.
 */
public final class WatchedMap implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WatchedMap.class);

    /** After an error that the watch does not retry itself, such as a revoked permission. */
    private static final Duration REOPEN_DELAY = Duration.ofSeconds(1);

    private final KvClient client;
    private final WatchOptions options;
    private final ConcurrentNavigableMap<ByteString, ByteString> values =
            new ConcurrentSkipListMap<>(ByteString.unsignedLexicographicalComparator());
    private final List<Consumer<String>> listeners = new CopyOnWriteArrayList<>();
    private final Thread follower;
    private volatile @Nullable String problem;
    private volatile boolean closed;

    /** The keys that the current list has not included yet. This and the watch belong to the thread that takes the events. */
    private final Set<ByteString> unlisted = new HashSet<>();

    private Watch watch;

    private WatchedMap(KvClient client, WatchOptions options) {
        this.client = client;
        this.options = options;
        this.watch = openWatch();
        this.follower = Thread.ofPlatform().daemon().name("kv-watched-map").unstarted(this::follow);
    }

    /** Blocks until the map is complete. */
    static WatchedMap open(KvClient client, WatchOptions options) {
        try {
            WatchedMap map = new WatchedMap(client, options);
            try {
                map.load();
            } catch (RuntimeException e) {
                map.watch.close();
                throw e;
            }
            map.follower.start();
            return map;
        } catch (WatchException e) {
            throw new KvException(
                    e.reason(),
                    String.valueOf(e.getMessage()),
                    e instanceof WatchException.Failed failed && failed.retryable());
        }
    }

    /**
     * Returns the key's value, or empty if it has none. A value that is not UTF-8 fails with {@link ClientReason#NOT_TEXT}.
     *
     * @param key the whole key, including the prefix
     * @throws IllegalArgumentException if the key does not start with the prefix
     * @throws IllegalStateException if the map or its client is closed
     */
    public Optional<String> get(String key) {
        return find(key).map(PlainValues::decode);
    }

    /** Like {@link #get}, for any value. */
    public Optional<byte[]> getBytes(String key) {
        return find(key).map(ByteString::toByteArray);
    }

    /** Returns a copy of all keys and their values, as {@link Kv#getAll} does. */
    public Map<String, String> getAll() {
        requireOpen();
        return PlainValues.decode(values.entrySet());
    }

    /**
     * Adds a listener, which receives the key after each change of its value, including a delete. It runs on the map's
     * thread, and delays further changes until it returns.
     */
    public void onChange(Consumer<String> listener) {
        listeners.add(listener);
    }

    /** Returns why the values may be out of date, or empty while the map follows the cluster. */
    public Optional<String> problem() {
        return closed ? Optional.of("the map or its client is closed") : Optional.ofNullable(problem);
    }

    /** Stops following the cluster. */
    @Override
    public void close() {
        closed = true;
        follower.interrupt();
    }

    private Optional<ByteString> find(String key) {
        ByteString name = PlainValues.encode(key);
        if (!name.startsWith(options.target())) {
            throw new IllegalArgumentException("the key is '" + key + "', but must start with the map's prefix '"
                    + options.target().toStringUtf8() + "'");
        }
        requireOpen();
        return Optional.ofNullable(values.get(name));
    }

    private void requireOpen() {
        if (closed) {
            throw new IllegalStateException("the watched map or its client is closed");
        }
    }

    /** The timeout applies to each step of the list, so that a large prefix still loads. */
    private void load() {
        try {
            long progressNanos = System.nanoTime();
            while (true) {
                Duration left = options.timeout().minusNanos(System.nanoTime() - progressNanos);
                WatchEvent event = (left.isPositive() ? watch.next(left) : Optional.<WatchEvent>empty())
                        .orElseThrow(() -> new KvException(
                                ClientReason.NO_ANSWER.name(),
                                "the keys of the prefix did not arrive in time"
                                        + (problem == null ? "" : ": " + problem),
                                true));
                apply(event);
                if (event instanceof WatchEvent.Synced) {
                    return;
                }
                progressNanos = event instanceof WatchEvent.Put ? System.nanoTime() : progressNanos;
            }
        } catch (InterruptedException unused) {
            Thread.currentThread().interrupt();
            throw new KvException(ClientReason.INTERRUPTED.name(), "interrupted while waiting", true);
        }
    }

    private void follow() {
        try {
            for (boolean reopen = false; !closed; reopen = true) {
                try {
                    watch = reopen ? openWatch() : watch;
                    while (!closed) {
                        apply(watch.next());
                    }
                } catch (WatchException.Closed unused) {
                    return;
                } catch (WatchException e) {
                    report(e);
                    Thread.sleep(REOPEN_DELAY);
                }
            }
        } catch (InterruptedException unused) {
            LOG.debug("a watched map was closed");
        } finally {
            closed = true;
            watch.close();
        }
    }

    private Watch openWatch() {
        Watch opened = client.watch(options);
        opened.onReconnect(this::report);
        return opened;
    }

    private void report(WatchException error) {
        problem = error.getMessage() + " [" + error.reason() + "]";
    }

    private void apply(WatchEvent event) {
        switch (event) {
            case WatchEvent.Reset unused -> unlisted.addAll(values.keySet());
            case WatchEvent.Put put -> {
                unlisted.remove(put.key());
                if (!put.value().equals(values.put(put.key(), put.value()))) {
                    notifyListeners(put.key());
                }
            }
            case WatchEvent.Delete delete -> remove(delete.key());
            case WatchEvent.Synced unused -> {
                unlisted.forEach(this::remove);
                unlisted.clear();
                problem = null;
            }
            case WatchEvent.Progress unused -> {}
        }
    }

    private void remove(ByteString key) {
        if (values.remove(key) != null) {
            notifyListeners(key);
        }
    }

    private void notifyListeners(ByteString key) {
        for (Consumer<String> listener : listeners) {
            try {
                listener.accept(key.toStringUtf8());
            } catch (RuntimeException e) {
                LOG.warn("a listener of a watched map has failed", e);
            }
        }
    }
}
