package io.kvcluster.node.consensus;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** Tracks reads until the core confirms their read index, and then until that index is applied. */
final class PendingReads {
    private record Waiter(BooleanSupplier abandoned, Runnable then) {}

    private final Map<Long, PendingRead> unconfirmed = new HashMap<>();
    private final TreeMap<Long, List<Waiter>> waitingForApply = new TreeMap<>();
    private long tokens;

    /** Returns the token that identifies the read to the core. */
    long add(PendingRead read) {
        unconfirmed.put(++tokens, read);
        return tokens;
    }

    void lost(long token) {
        take(token).failed();
    }

    /**
     * The core confirmed the read.
     *
     * @param applied the last applied index
     */
    void readable(long token, long index, long applied) {
        await(index, applied, take(token)::ready);
    }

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

    private PendingRead take(long token) {
        PendingRead read = unconfirmed.remove(token);
        if (read == null) {
            throw new IllegalStateException("read " + token + " was completed twice");
        }
        return read;
    }
}
