package io.kvcluster.history;

import java.util.ArrayList;
import java.util.List;

/**
 * Checks that a read returns only a value whose put was already invoked and was not rejected. This holds at every
 * consistency level.
 */
public final class NoInventedValues implements HistoryCheck {
    @Override
    public String name() {
        return "no invented value";
    }

    @Override
    public Verdict check(History history) {
        List<Violation> violations = new ArrayList<>();
        history.byKey()
                .forEach((key, operations) ->
                        violations.addAll(Register.of(key, operations).unexplained()));
        return Verdict.of(history, violations);
    }
}
