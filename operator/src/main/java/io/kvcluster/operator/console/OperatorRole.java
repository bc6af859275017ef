package io.kvcluster.operator.console;

import java.util.Optional;
import java.util.function.Predicate;

/** The role of this replica of the operator, which decides whether its observations are current. */
public sealed interface OperatorRole {
    /** The caches have not synced yet. */
    record Starting() implements OperatorRole {}

    /**
     * Another replica is the leader, so this one observes no clusters.
     *
     * @param leader the leader's pod; empty if unknown
     */
    record Standby(Optional<String> leader) implements OperatorRole {}

    /** @param watching returns false for a namespace with a broken watch, whose observations may be stale */
    record Leading(Predicate<String> watching) implements OperatorRole {
        Leading(boolean watching) {
            this(_ -> watching);
        }
    }
}
