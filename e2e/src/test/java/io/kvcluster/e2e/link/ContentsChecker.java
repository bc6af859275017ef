package io.kvcluster.e2e.link;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Compares the contents of a last-writer-wins cluster with the writes that it must contain. */
final class ContentsChecker {
    /** A write with an unknown outcome may receive its version this long after the client stopped waiting for it. */
    static final Duration LATE_WRITE = Duration.ofSeconds(5);

    private ContentsChecker() {}

    /**
     * Returns a description of each key that lost a required write, had a delete undone, or has a value that no client wrote.
     *
     * @param required selects the acknowledged writes that must be present or superseded
     */
    static List<String> violations(
            List<LinkWrite> history, Predicate<LinkWrite> required, Map<String, Stored> contents) {
        Map<String, List<LinkWrite>> byKey = history.stream().collect(Collectors.groupingBy(LinkWrite::key));
        Set<String> keys = new TreeSet<>(byKey.keySet());
        keys.addAll(contents.keySet());
        List<String> violations = new ArrayList<>();
        for (String key : keys) {
            List<LinkWrite> writes = byKey.getOrDefault(key, List.of());
            Optional<LinkWrite> latest = writes.stream()
                    .filter(LinkWrite::isAcknowledged)
                    .filter(required)
                    .max(Comparator.comparingLong(LinkWrite::version));
            Stored found = contents.get(key);
            if (found == null ? !mayBeAbsent(writes, latest) : !mayBePresent(found, writes, latest)) {
                violations.add(key + " is " + (found == null ? "absent" : found) + " after " + writes);
            }
        }
        return violations;
    }

    private static boolean mayBeAbsent(List<LinkWrite> writes, Optional<LinkWrite> latest) {
        return latest.isEmpty()
                || writes.stream()
                        .filter(LinkWrite::isDelete)
                        .anyMatch(delete -> delete.isAcknowledged()
                                ? delete.version() >= latest.get().version()
                                : latest.get().startNanos() - delete.endNanos() < LATE_WRITE.toNanos());
    }

    private static boolean mayBePresent(Stored found, List<LinkWrite> writes, Optional<LinkWrite> latest) {
        return found.version() >= latest.map(LinkWrite::version).orElse(0L)
                && writes.stream()
                        .anyMatch(write -> found.value().equals(write.value())
                                && (!write.isAcknowledged() || write.version() == found.version()));
    }
}
