package io.kvcluster.kubeapi.store;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the changes of one collection, or of all collections, to one consumer. If the consumer falls too far behind,
 * the watch ends and the consumer must list again, as with kube-apiserver.
 */
public final class Watch implements AutoCloseable {
    private static final int MAX_PENDING = 10_000;

    private final BlockingQueue<WatchEvent> queue = new LinkedBlockingQueue<>(MAX_PENDING);
    private final String resource;
    private final List<ObjectNode> initial;
    private final long revision;
    private final ObjectStore store;
    private volatile boolean terminated;

    Watch(ObjectStore store, String resource, List<ObjectNode> initial, long revision) {
        this.store = store;
        this.resource = resource;
        this.initial = initial;
        this.revision = revision;
    }

    /** Returns the objects that existed when the watch started; empty if it resumed from a revision. */
    public List<ObjectNode> initial() {
        return initial;
    }

    /** The revision at which the watch began. */
    public long revision() {
        return revision;
    }

    /** Returns the next change, or null on timeout. */
    public @Nullable WatchEvent poll(long timeout, TimeUnit unit) throws InterruptedException {
        return queue.poll(timeout, unit);
    }

    /**
     * Returns whether no more changes will arrive, because the consumer fell behind or the watch or store was closed.
     */
    public boolean ended() {
        return terminated && queue.isEmpty();
    }

    void offer(WatchEvent change) {
        boolean concerns = resource.isEmpty() || change.key().resource().equals(resource);
        if (concerns && !queue.offer(change)) {
            terminated = true;
        }
    }

    boolean isTerminated() {
        return terminated;
    }

    void terminate() {
        terminated = true;
    }

    @Override
    public void close() {
        terminated = true;
        store.removeWatch(this);
    }
}
