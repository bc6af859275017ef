package io.kvcluster.e2e.watch;

import io.kvcluster.history.Action;
import io.kvcluster.history.History;
import io.kvcluster.history.Operation;
import io.kvcluster.history.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/** Checks the events of a {@link WatchRun}. Each method returns one message for each watcher that fails the check. */
public final class WatchChecker {
    private static final int EXAMPLES = 5;

    private final WatchRun run;

    public WatchChecker(WatchRun run) {
        this.run = run;
    }

    /** Requires that each watch is still running, and that its cache has exactly the store's keys, values and versions. */
    public List<String> staleCaches() {
        return check("differences from the store", log -> {
            List<String> differences = new ArrayList<>();
            if (!log.failure().isEmpty()) {
                differences.add("the watch ended with " + log.failure());
            }
            Map<String, Versioned> cache = WatchCache.replay(log.events());
            Set<String> keys = new TreeSet<>(cache.keySet());
            keys.addAll(run.store().keySet());
            for (String key : keys) {
                if (!Objects.equals(cache.get(key), run.store().get(key))) {
                    differences.add(key + " is " + cache.get(key) + " in the cache and "
                            + run.store().get(key) + " in the store");
                }
            }
            return differences;
        });
    }

    /** Requires that the versions of a key never decrease, including across reconnects and lists. */
    public List<String> decreasingVersions() {
        return check("decreasing versions", log -> {
            Map<String, Long> highest = new HashMap<>();
            List<String> decreases = new ArrayList<>();
            for (Received event : log.events()) {
                long shortfall = switch (event) {
                    case Received.Put put -> highest.merge(put.key(), put.version(), Math::max) - put.version();
                    case Received.Delete(String key, long version)
                    when version != 0 -> highest.merge(key, version, Math::max) - version;
                    case Received.Delete _, Received.Reset _, Received.Synced _, Received.Disconnected _ -> 0;
                };
                if (shortfall > 0) {
                    decreases.add(event + " is " + shortfall + " below an earlier version");
                }
            }
            return decreases;
        });
    }

    /** Requires that a client wrote the value of each put event to that key, and that the write was not rejected. */
    public List<String> inventedValues() {
        Map<String, Set<String>> written = new HashMap<>();
        for (History history : run.writes()) {
            for (Operation operation : history.operations()) {
                if (operation.action() instanceof Action.Put put
                        && !(operation.outcome() instanceof Outcome.NotApplied)) {
                    written.computeIfAbsent(operation.key(), _ -> new HashSet<>())
                            .add(put.value());
                }
            }
        }
        return check(
                "values that no client wrote",
                log -> log.events().stream()
                        .filter(event -> event instanceof Received.Put put
                                && !written.getOrDefault(put.key(), Set.of()).contains(put.value()))
                        .map(Received::toString)
                        .toList());
    }

    /**
     * Requires enough coverage for the other checks to be meaningful.
     *
     * @param everyNodeRestarted whether each watcher must have lost its connection
     */
    public List<String> coverageGaps(boolean everyNodeRestarted) {
        List<String> gaps = new ArrayList<>(check("coverage gaps", log -> {
            List<String> missing = new ArrayList<>();
            // A list repairs the cache, so a watcher that is mostly listing could hide lost events.
            if (2 * log.putsDuringLists() > log.count(Received.Put.class)) {
                missing.add("most put events arrived during a list");
            }
            Removals removals = Removals.of(log, run.writes());
            if (removals.deletions() == 0) {
                missing.add("no cached key was deleted");
            }
            if (removals.expiries() == 0) {
                missing.add("no cached value expired");
            }
            if ((everyNodeRestarted || log.reopened() > 0) && log.resumes() == 0) {
                missing.add("it never resumed without a list");
            }
            return missing;
        }));
        if (run.store().isEmpty()) {
            gaps.add("the store is empty");
        }
        if (run.logs().stream().noneMatch(log -> log.reopened() > 0)) {
            gaps.add("no watch was closed and resumed from its token");
        }
        return gaps;
    }

    private List<String> check(String subject, Function<WatchLog, List<String>> findings) {
        List<String> messages = new ArrayList<>();
        for (WatchLog log : run.logs()) {
            List<String> found = findings.apply(log);
            if (!found.isEmpty()) {
                messages.add("%s has %d %s, for example %s"
                        .formatted(
                                log.name(),
                                found.size(),
                                subject,
                                found.stream().limit(EXAMPLES).toList()));
            }
        }
        return messages;
    }
}
