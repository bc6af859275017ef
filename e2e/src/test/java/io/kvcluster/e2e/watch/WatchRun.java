package io.kvcluster.e2e.watch;

import io.kvcluster.history.History;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The results of a {@link WatchWorkload}.
 *
 * @param store the watched keys, read without a watch after all writes had stopped
 * @param writes the histories of all clients that wrote watched keys
 */
public record WatchRun(List<WatchLog> logs, Map<String, Versioned> store, List<History> writes) {
    public WatchRun {
        logs = List.copyOf(logs);
        store = Map.copyOf(store);
        writes = List.copyOf(writes);
    }

    /** Returns a Markdown table with one row for each watcher. */
    public String table() {
        return logs.stream()
                .map(log -> "| %s | %d | %d | %d | %d | %s | %d | %d | %d |"
                        .formatted(
                                log.name(),
                                log.count(Received.Put.class),
                                log.count(Received.Delete.class),
                                Removals.of(log, writes).expiries(),
                                log.reopened(),
                                reconnects(log),
                                log.resumes(),
                                log.resets(),
                                WatchCache.replay(log.events()).size()))
                .collect(Collectors.joining(
                        "\n",
                        "| watcher | put events | delete events | of which expiries | closed by the test | reconnects | resumes | resets | keys at the end |\n"
                                + "|---|---|---|---|---|---|---|---|---|\n",
                        ""));
    }

    private static String reconnects(WatchLog log) {
        return log.reconnects().isEmpty()
                ? "0"
                : log.reconnects().entrySet().stream()
                        .map(reason -> reason.getValue() + " " + reason.getKey())
                        .collect(Collectors.joining(", "));
    }
}
