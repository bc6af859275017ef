package io.kvcluster.kubeapi.store;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.error.ApiError;
import io.kvcluster.kubeapi.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores all objects of one API server. A single thread runs all transactions in sequence, so they need no locks.
 * Writes use group commit: a batch is synced to disk before its callers return and watches see its changes.
 */
public final class ObjectStore implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ObjectStore.class);
    private static final int MAX_BATCH = 64;
    private static final int MAX_QUEUED = 4096;
    private static final int MAX_HISTORY = 5_000;

    private final NavigableMap<ObjectKey, ObjectNode> objects = new TreeMap<>();
    private final Journal journal;
    private final BlockingQueue<Work<?>> queue = new LinkedBlockingQueue<>(MAX_QUEUED);
    private final ArrayDeque<WatchEvent> history = new ArrayDeque<>();
    private final List<WatchEvent> uncommitted = new ArrayList<>();
    private final Set<Watch> watches = new HashSet<>();
    private final Thread storeThread;
    private long revision;
    private long historyStart;
    private volatile boolean stopping;
    private volatile boolean closed;
    private volatile String stopMessage = "the API server is stopped";

    private record Work<R>(Function<Transaction, R> task, CompletableFuture<R> future, List<Runnable> done) {
        void run(Transaction transaction) {
            try {
                R result = task.apply(transaction);
                done.add(() -> future.complete(result));
            } catch (RuntimeException e) {
                done.add(() -> future.completeExceptionally(e));
            }
        }
    }

    private ObjectStore(Path file) throws IOException {
        Journal.Opened opened = Journal.open(file, objects);
        this.journal = opened.journal();
        this.revision = Math.max(1, opened.revision());
        this.historyStart = revision;
        this.storeThread = Thread.ofPlatform().name("object-store").daemon(true).start(this::loop);
    }

    /** @throws IOException if the file cannot be read or is corrupt */
    public static ObjectStore open(Path file) throws IOException {
        return new ObjectStore(file);
    }

    /**
     * Runs the task on the store thread and returns its result once its writes are durable.
     *
     * @throws ApiError if the task throws it, or 503 if the store is closed, has failed or is overloaded
     */
    public <R> R call(Function<Transaction, R> task) {
        CompletableFuture<R> future = new CompletableFuture<>();
        if (stopping || closed || !queue.offer(new Work<>(task, future, new ArrayList<>(1)))) {
            throw ApiError.unavailable(
                    stopping || closed ? stopMessage : "the API server is overloaded: too many queued requests");
        }
        if (closed) {
            queue.forEach(this::reject);
        }
        try {
            return future.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof ApiError error) {
                throw error;
            }
            if (e.getCause() instanceof RuntimeException bug) {
                throw bug;
            }
            throw e;
        }
    }

    /** Watches a collection, starting with its existing objects. */
    public Watch watchFromNow(String resource) {
        return call(tx -> {
            Watch watch = new Watch(this, resource, tx.list(resource, ""), revision);
            watches.add(watch);
            return watch;
        });
    }

    /** Watches all collections, starting with the next change. */
    public Watch watchAll() {
        return call(tx -> {
            Watch watch = new Watch(this, "", List.of(), revision);
            watches.add(watch);
            return watch;
        });
    }

    /**
     * Watches a collection, starting with the first change after a revision.
     *
     * @throws ApiError 410 if the revision is older than the retained history
     */
    public Watch watchAfter(String resource, long after) {
        return call(tx -> {
            if (after < historyStart) {
                throw ApiError.expired("too old resource version: " + after + " (" + historyStart + ")");
            }
            Watch watch = new Watch(this, resource, List.of(), after);
            history.stream().filter(change -> change.revision() > after).forEach(watch::offer);
            watches.add(watch);
            return watch;
        });
    }

    void removeWatch(Watch watch) {
        if (!closed) {
            queue.offer(new Work<>(tx -> watches.remove(watch), new CompletableFuture<>(), new ArrayList<>(1)));
        }
    }

    private void loop() {
        List<Work<?>> batch = new ArrayList<>();
        try {
            while (!stopping || !queue.isEmpty()) {
                batch.add(queue.take());
                queue.drainTo(batch, MAX_BATCH - 1);
                batch.forEach(work -> work.run(new StoreTransaction()));
                journal.force(objects, revision);
                publish();
                batch.forEach(work -> work.done().forEach(Runnable::run));
                batch.clear();
            }
        } catch (InterruptedException e) {
            LOG.debug("object store stopped");
        } catch (IOException | RuntimeException e) {
            LOG.error("stopping the object store after a write failure", e);
            stopMessage = "the API server stopped because it failed to write its state (" + e.getMessage()
                    + "); free disk space or correct that error, then restart it";
        } finally {
            closed = true;
            batch.forEach(this::reject);
            queue.forEach(this::reject);
            watches.forEach(Watch::terminate);
        }
    }

    private void publish() {
        for (WatchEvent change : uncommitted) {
            history.addLast(change);
            if (history.size() > MAX_HISTORY) {
                historyStart = history.removeFirst().revision();
            }
            watches.forEach(watch -> watch.offer(change));
        }
        uncommitted.clear();
        watches.removeIf(Watch::isTerminated);
    }

    private void reject(Work<?> work) {
        work.future().completeExceptionally(ApiError.unavailable(stopMessage));
    }

    /** Stops the store thread. All acknowledged writes are durable. */
    @Override
    public void close() throws IOException {
        stopping = true;
        try {
            if (!closed) {
                // Wake the store thread with a no-op. An interrupt would close the file channel during a write.
                queue.put(new Work<>(Transaction::revision, new CompletableFuture<>(), new ArrayList<>(1)));
            }
            storeThread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        journal.close();
    }

    /** The transaction of one task. Confined to the store thread. */
    private final class StoreTransaction implements Transaction {
        @Override
        public Optional<ObjectNode> get(ObjectKey key) {
            return Optional.ofNullable(objects.get(key));
        }

        @Override
        public List<ObjectNode> list(String resource, String namespace) {
            List<ObjectNode> found = new ArrayList<>();
            ObjectKey from = new ObjectKey(resource, namespace, "");
            for (var entry : objects.tailMap(from, true).entrySet()) {
                ObjectKey key = entry.getKey();
                if (!key.resource().equals(resource)
                        || !namespace.isEmpty() && !key.namespace().equals(namespace)) {
                    break;
                }
                found.add(entry.getValue());
            }
            return found;
        }

        @Override
        public long revision() {
            return revision;
        }

        @Override
        public ObjectNode put(ObjectKey key, ObjectNode object) {
            ObjectNode stored = Json.normalised(object);
            revision++;
            Json.metadata(stored).put("resourceVersion", Long.toString(revision));
            ObjectNode previous = objects.put(key, stored);
            journal.append(revision, key, stored);
            WatchEvent.Type type = previous == null ? WatchEvent.Type.ADDED : WatchEvent.Type.MODIFIED;
            uncommitted.add(new WatchEvent(revision, type, key, stored, previous));
            return stored;
        }

        @Override
        public void delete(ObjectKey key) {
            ObjectNode previous = objects.remove(key);
            if (previous == null) {
                return;
            }
            revision++;
            ObjectNode last = previous.deepCopy();
            Json.metadata(last).put("resourceVersion", Long.toString(revision));
            journal.append(revision, key, null);
            uncommitted.add(new WatchEvent(revision, WatchEvent.Type.DELETED, key, last, previous));
        }
    }
}
