package io.kvcluster.history;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Checks that transactions are strictly serializable. Versions order the writes of each key, so the history is correct
 * if its dependencies (write-write, write-read, read-write and real time) have no cycle. Keys must not be deleted.
 * Thread-safe.
 */
public final class TxnHistory {
    /**
     * A transaction that took effect, or a single read or write. Times are as in {@link Operation}.
     *
     * @param completedNanos {@code Long.MAX_VALUE} if its outcome was unknown
     * @param reads the version that it saw of each key, before its own write; 0 for no value
     * @param version of all its writes
     */
    public record Txn(
            String id,
            long invokedNanos,
            long completedNanos,
            Map<String, Long> reads,
            Set<String> writes,
            long version) {}

    private final List<Txn> txns = new ArrayList<>();

    public synchronized TxnHistory add(Txn txn) {
        txns.add(txn);
        return this;
    }

    public synchronized int size() {
        return txns.size();
    }

    /** Describes the first anomaly, if there is one. */
    public synchronized Optional<String> violation() {
        Map<String, TreeMap<Long, Integer>> writers = new HashMap<>();
        for (int i = 0; i < txns.size(); i++) {
            for (String key : txns.get(i).writes()) {
                Integer other = writers.computeIfAbsent(key, _ -> new TreeMap<>())
                        .put(txns.get(i).version(), i);
                if (other != null) {
                    return Optional.of("one version has two writers: " + txns.get(other) + " and " + txns.get(i));
                }
            }
        }
        Graph graph = new Graph(2 * txns.size());
        for (int i = 0; i < txns.size(); i++) {
            Txn txn = txns.get(i);
            for (String key : txn.writes()) {
                addEdgeToNextWriter(graph, i, writers.getOrDefault(key, new TreeMap<>()), txn.version());
            }
            for (Map.Entry<String, Long> read : txn.reads().entrySet()) {
                TreeMap<Long, Integer> versions = writers.getOrDefault(read.getKey(), new TreeMap<>());
                Integer writer = versions.get(read.getValue());
                if (writer != null) {
                    graph.add(writer, i);
                } else if (read.getValue() != 0) {
                    return Optional.of("no transaction wrote " + read + ", which was read by " + txn);
                }
                addEdgeToNextWriter(graph, i, versions, read.getValue());
            }
        }
        addRealTime(graph);
        List<Txn> cycle = graph.cycle().stream()
                .filter(node -> node < txns.size())
                .map(txns::get)
                .toList();
        return cycle.isEmpty() ? Optional.empty() : Optional.of("a dependency cycle: " + cycle);
    }

    private static void addEdgeToNextWriter(Graph graph, int from, TreeMap<Long, Integer> versions, long version) {
        Map.Entry<Long, Integer> next = versions.higherEntry(version);
        if (next != null && next.getValue() != from) {
            graph.add(from, next.getValue());
        }
    }

    /** A chain of nodes for the completion times keeps the number of edges linear. */
    private void addRealTime(Graph graph) {
        TreeMap<Long, Integer> completions = new TreeMap<>();
        for (int i = 0; i < txns.size(); i++) {
            completions.putIfAbsent(txns.get(i).completedNanos(), txns.size() + i);
        }
        completions.forEach((time, node) ->
                Optional.ofNullable(completions.higherEntry(time)).ifPresent(next -> graph.add(node, next.getValue())));
        for (int i = 0; i < txns.size(); i++) {
            graph.add(i, Objects.requireNonNull(completions.get(txns.get(i).completedNanos())));
            Map.Entry<Long, Integer> before = completions.lowerEntry(txns.get(i).invokedNanos());
            if (before != null) {
                graph.add(before.getValue(), i);
            }
        }
    }

    private static final class Graph {
        private final List<List<Integer>> successors = new ArrayList<>();
        private final List<List<Integer>> predecessors = new ArrayList<>();

        Graph(int nodes) {
            for (int i = 0; i < nodes; i++) {
                successors.add(new ArrayList<>(2));
                predecessors.add(new ArrayList<>(2));
            }
        }

        void add(int from, int to) {
            successors.get(from).add(to);
            predecessors.get(to).add(from);
        }

        /** Removes nodes without predecessors. Each remaining node has one, so walking back reaches a cycle. Empty if none remains. */
        List<Integer> cycle() {
            int[] waiting = predecessors.stream().mapToInt(List::size).toArray();
            Deque<Integer> free = new ArrayDeque<>();
            IntStream.range(0, waiting.length)
                    .filter(node -> waiting[node] == 0)
                    .forEach(free::add);
            while (!free.isEmpty()) {
                for (int next : successors.get(free.remove())) {
                    if (--waiting[next] == 0) {
                        free.add(next);
                    }
                }
            }
            Set<Integer> path = new LinkedHashSet<>();
            int node = IntStream.range(0, waiting.length)
                    .filter(each -> waiting[each] > 0)
                    .findFirst()
                    .orElse(-1);
            while (node >= 0 && path.add(node)) {
                node = predecessors.get(node).stream()
                        .filter(each -> waiting[each] > 0)
                        .findFirst()
                        .orElseThrow();
            }
            int start = node;
            return path.stream().dropWhile(each -> each != start).toList().reversed();
        }
    }
}
