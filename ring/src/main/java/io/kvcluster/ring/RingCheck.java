package io.kvcluster.ring;

import java.util.List;

/** The result of validating a ring table: a ring, or a list of violations. */
public sealed interface RingCheck {
    record Valid(Ring ring) implements RingCheck {}

    /**
     * The table is invalid.
     *
     * @param problems 1 to {@link RingRules#MAX_PROBLEMS} messages, each naming the field, the value and the rule
     */
    record Invalid(List<String> problems) implements RingCheck {
        public Invalid {
            problems = List.copyOf(problems);
            if (problems.isEmpty()) {
                throw new IllegalArgumentException("problems must not be empty");
            }
        }

        /** Returns all problems on one line. */
        public String message() {
            return String.join("; ", problems);
        }
    }
}
