package io.kvcluster.client;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The open watches of a client and their distribution over the nodes. Thread-safe. */
final class Watches implements AutoCloseable {
    private final ClientContext engine;
    private final Set<Watch> open = new HashSet<>();
    private final Map<Node, Integer> callsByNode = new HashMap<>();
    private boolean closed;

    Watches(ClientContext engine) {
        this.engine = engine;
    }

    /** Blocks until a node has accepted the watch. */
    Watch open(WatchOptions options) {
        Watch watch = new Watch(engine, this, options);
        synchronized (this) {
            if (closed) {
                throw new WatchException.Closed();
            }
            open.add(watch);
        }
        watch.establish();
        return watch;
    }

    synchronized void remove(Watch watch) {
        open.remove(watch);
    }

    /**
     * Chooses the healthy member with the fewest watches of this client, otherwise any node. Ties are broken randomly,
     * so that different clients also spread their watches. The caller must {@link #release} the node.
     *
     * @param tried nodes on which the watch has failed; chosen only as a last resort
     */
    synchronized Node acquire(Set<Node> tried) {
        List<Node> members =
                new ArrayList<>(engine.nodes().topology().nodesByStore().values());
        Collections.shuffle(members, engine.random());
        Node chosen = members.stream()
                .filter(node -> node.isHealthy() && !tried.contains(node))
                .min(Comparator.comparingInt(node -> callsByNode.getOrDefault(node, 0)))
                .orElseGet(() -> engine.nodes().chooseAny(tried));
        callsByNode.merge(chosen, 1, Integer::sum);
        return chosen;
    }

    synchronized void release(Node node) {
        callsByNode.computeIfPresent(node, (unused, calls) -> calls == 1 ? null : calls - 1);
    }

    @Override
    public void close() {
        List<Watch> all;
        synchronized (this) {
            closed = true;
            all = List.copyOf(open);
        }
        all.forEach(Watch::close);
    }
}
