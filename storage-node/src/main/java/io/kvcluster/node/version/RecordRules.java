package io.kvcluster.node.version;

import java.util.List;
import java.util.function.Function;

/** Checks the invariants that records and their metadata share. */
final class RecordRules {
    private RecordRules() {}

    static <T> void check(List<T> siblings, Function<T, Dot> dots, Context context) {

        for (int i = 0; i < siblings.size(); i++) {
            Dot dot = dots.apply(siblings.get(i));
            Dot before = i == 0 ? null : dots.apply(siblings.get(i - 1));
            if (before != null && before.compareTo(dot) <= 0) {
                throw new IllegalArgumentException(
                        "siblings must descend strictly by dot, but " + dot + " follows " + before);
            }
            if (!context.covers(dot)) {
                throw new IllegalArgumentException(
                        "the context must cover each sibling, but " + context + " does not cover " + dot);
            }
        }
    }
}
