package io.kvcluster.node.consensus;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** The tasks that wait until an index is applied. */
final class PendingReads {
    private record Waiter(BooleanSupplier abandoned, Runnable then) {}

    private final TreeMap<Long, List<Waiter>> waitingForApply = new TreeMap<>();

    void await(long index, long applied, Runnable then) {
        await(index, applied, () -> false, then);
    }

    /** @param abandoned whether the client has stopped waiting */
    void await(long index, long applied, BooleanSupplier abandoned, Runnable then) {
        if (index <= applied) {
            then.run();
        } else {
            waitingForApply.computeIfAbsent(index, absent -> new ArrayList<>()).add(new Waiter(abandoned, then));
        }
    }

    void dropAbandoned() {
        waitingForApply
                .values()
                .forEach(
                        waiters -> waiters.removeIf(waiter -> waiter.abandoned().getAsBoolean()));
        waitingForApply.values().removeIf(List::isEmpty);
    }

    void applied(long upTo) {
        while (!waitingForApply.isEmpty() && waitingForApply.firstKey() <= upTo) {
            waitingForApply
                    .pollFirstEntry()
                    .getValue()
                    .forEach(waiter -> waiter.then().run());
        }
    }
}
