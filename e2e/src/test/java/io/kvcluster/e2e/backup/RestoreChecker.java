package io.kvcluster.e2e.backup;

import io.kvcluster.node.version.Hlc;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares a restored cluster with the writes to its source, under the conflict policy LastWriterWins.
 *
 * @param completeUntilMillis each write that was acknowledged at quorum or above before this time must be present or superseded
 * @param notAfterMillis no write that started after this time may be present
 */
record RestoreChecker(List<Write> history, long completeUntilMillis, long notAfterMillis) {
    enum Rule {
        LOST_WRITE,
        DELETED_KEY_RETURNED,
        LATER_WRITE,
        NEVER_WRITTEN,
        WRONG_VERSION,
        WRONG_EXPIRY,
        EXPIRED_VALUE
    }

    record Violation(Rule rule, String key, String detail) {}

    /** Counts the keys for which the history allows only one state, so that a check cannot pass for lack of data. */
    record Coverage(long values, long expiring, long deleted, long changedLater) {}

    List<Violation> check(Contents restored) {
        Map<String, List<Write>> byKey = byKey();
        restored.values().keySet().forEach(key -> byKey.putIfAbsent(key, List.of()));
        List<Violation> violations = new ArrayList<>();
        byKey.forEach((key, writes) -> {
            Contents.Value found = restored.values().get(key);
            (found == null
                            ? checkAbsent(key, writes, restored.endMillis())
                            : checkPresent(key, writes, found, restored.startMillis()))
                    .ifPresent(violations::add);
        });
        return violations;
    }

    private Optional<Violation> checkAbsent(String key, List<Write> writes, long readMillis) {
        return required(writes)
                .filter(required -> allowed(writes, required).noneMatch(write -> leavesNoValue(write, readMillis)))
                .map(required -> new Violation(Rule.LOST_WRITE, key, "the key is absent despite the " + required));
    }

    private static boolean leavesNoValue(Write write, long readMillis) {
        return write.isDelete() || (write.expiryMillis() != 0 && write.expiryMillis() <= readMillis);
    }

    private Optional<Violation> checkPresent(String key, List<Write> writes, Contents.Value found, long readMillis) {
        Optional<Write> origin = writes.stream()
                .filter(write -> found.text().equals(write.value()))
                .findFirst();
        if (origin.isEmpty()) {
            return Optional.of(
                    new Violation(Rule.NEVER_WRITTEN, key, "no write has the value of version " + found.version()));
        }
        Optional<Write> required = required(writes);
        return brokenRule(origin.get(), required, found, readMillis)
                .map(rule -> new Violation(
                        rule,
                        key,
                        "found version %d with expiry %d from the %s; required: %s"
                                .formatted(
                                        found.version(),
                                        found.expiryMillis(),
                                        origin.get(),
                                        required.map(Write::toString).orElse("none"))));
    }

    private Optional<Rule> brokenRule(Write origin, Optional<Write> required, Contents.Value found, long readMillis) {
        if (origin.result() == Write.Result.REJECTED) {
            return Optional.of(Rule.NEVER_WRITTEN);
        }
        if (origin.result() == Write.Result.ACKNOWLEDGED && origin.version() != found.version()) {
            return Optional.of(Rule.WRONG_VERSION);
        }
        if (origin.startMillis() > notAfterMillis || Hlc.millis(found.version()) > notAfterMillis) {
            return Optional.of(Rule.LATER_WRITE);
        }
        if (origin.expiryMillis() != found.expiryMillis()) {
            return Optional.of(Rule.WRONG_EXPIRY);
        }
        if (found.expiryMillis() != 0 && found.expiryMillis() < readMillis) {
            return Optional.of(Rule.EXPIRED_VALUE);
        }
        return required.filter(write -> write.version() > found.version())
                .map(write -> write.isDelete() ? Rule.DELETED_KEY_RETURNED : Rule.LOST_WRITE);
    }

    Coverage coverage() {
        long values = 0;
        long expiring = 0;
        long deleted = 0;
        long changedLater = 0;
        for (List<Write> writes : byKey().values()) {
            Write only = required(writes)
                    .filter(required -> allowed(writes, required).count() == 1)
                    .orElse(null);
            if (only == null) {
                continue;
            }
            List<Write> acknowledged = writes.stream()
                    .filter(write -> write.result() == Write.Result.ACKNOWLEDGED)
                    .toList();
            if (!only.isDelete()) {
                values++;
                expiring += only.expiryMillis() == 0 ? 0 : 1;
            } else if (acknowledged.stream().anyMatch(write -> !write.isDelete() && write.version() < only.version())) {
                deleted++;
            }
            changedLater += acknowledged.stream().anyMatch(write -> write.startMillis() > notAfterMillis) ? 1 : 0;
        }
        return new Coverage(values, expiring, deleted, changedLater);
    }

    /** Returns the newest write of a key that the restore guarantees. */
    private Optional<Write> required(List<Write> writes) {
        return writes.stream()
                .filter(write -> write.isGuaranteedAt(completeUntilMillis))
                .max(Comparator.comparingLong(Write::version));
    }

    /** Returns the required write and those that may supersede it. A write with an unknown outcome can be applied at any later time. */
    private Stream<Write> allowed(List<Write> writes, Write required) {
        return writes.stream()
                .filter(write -> write.startMillis() <= notAfterMillis)
                .filter(write -> write.result() == Write.Result.UNKNOWN || write.version() >= required.version());
    }

    private Map<String, List<Write>> byKey() {
        return history.stream().collect(Collectors.groupingBy(Write::key, TreeMap::new, Collectors.toList()));
    }
}
