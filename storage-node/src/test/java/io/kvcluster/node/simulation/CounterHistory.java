package io.kvcluster.node.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The operations on one counter that starts at 0 and only rises by 1, and the check that they are linearizable. */
final class CounterHistory {
    enum Kind {
        INCREMENT,
        /** An increment with an unknown outcome. It has no value, and can take effect after its completion. */
        UNKNOWN,
        /** A read, or an increment that failed at its maximum. */
        READ
    }

    record Entry(Kind kind, long value, long invoked, long completed) {}

    private final List<Entry> entries = new ArrayList<>();

    CounterHistory add(Kind kind, long value, long invoked, long completed) {
        entries.add(new Entry(kind, value, invoked, completed));
        return this;
    }

    Optional<String> violation() {
        List<Entry> known =
                entries.stream().filter(entry -> entry.kind() != Kind.UNKNOWN).toList();
        for (int i = 0; i < known.size(); i++) {
            Entry entry = known.get(i);
            boolean increments = entry.kind() == Kind.INCREMENT;
            if (entry.value()
                    > entries.stream().filter(other -> mayPrecede(other, entry)).count()) {
                return Optional.of("counted too often: " + entry);
            }
            for (int j = 0; j < known.size(); j++) {
                Entry other = known.get(j);
                if (i != j && increments && other.kind() == Kind.INCREMENT && other.value() == entry.value()) {
                    return Optional.of("lost update: " + entry + " and " + other);
                }
                if (other.completed() < entry.invoked() && entry.value() < other.value() + (increments ? 1 : 0)) {
                    return Optional.of("stale value: " + entry + " after " + other);
                }
            }
        }
        return Optional.empty();
    }

    /** Whether the first entry is an increment that the value of the second can include. */
    private static boolean mayPrecede(Entry other, Entry entry) {
        return other.invoked() <= entry.completed()
                && (other.kind() == Kind.UNKNOWN || (other.kind() == Kind.INCREMENT && other.value() <= entry.value()));
    }
}
