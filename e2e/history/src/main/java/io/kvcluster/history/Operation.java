package io.kvcluster.history;

import java.util.Locale;
import java.util.Objects;

/**
 * One operation, from invocation to completion. Times are in nanoseconds of a monotonic or virtual clock shared by all
 * clients; processes on one machine share {@code System.nanoTime}. Operation a precedes b if {@code a.completedNanos <
 * b.invokedNanos}. Equal times count as concurrent.
 */
public record Operation(
        long id, String client, String key, Action action, Outcome outcome, long invokedNanos, long completedNanos) {

    public Operation {
        Objects.requireNonNull(client, "client");
        Objects.requireNonNull(key, "key");
        if (completedNanos < invokedNanos) {
            throw new IllegalArgumentException("operation " + id + ": completed at " + completedNanos
                    + " ns, before it was invoked at " + invokedNanos + " ns");
        }
        boolean fits = switch (outcome) {
            case Outcome.Found _, Outcome.Absent _ -> action instanceof Action.Get;
            case Outcome.Applied _ -> !(action instanceof Action.Get);
            case Outcome.NotApplied _, Outcome.Unknown _ -> true;
        };
        if (!fits) {
            throw new IllegalArgumentException(
                    "operation " + id + ": outcome " + outcome + " is impossible for action " + action);
        }
    }

    boolean isWrite() {
        return !(action instanceof Action.Get);
    }

    boolean isAcknowledgedWrite() {
        return outcome instanceof Outcome.Applied;
    }

    /** Returns true for a read that succeeded, whether or not it found a value. */
    boolean isSuccessfulRead() {
        return outcome instanceof Outcome.Found || outcome instanceof Outcome.Absent;
    }

    boolean wasNotApplied() {
        return outcome instanceof Outcome.NotApplied;
    }

    /**
     * Returns the latest time at which the operation can have taken effect: {@code Long.MAX_VALUE} if its outcome is
     * unknown.
     */
    long latestEffectNanos() {
        return outcome instanceof Outcome.Unknown ? Long.MAX_VALUE : completedNanos;
    }

    boolean precedes(Operation other) {
        return latestEffectNanos() < other.invokedNanos;
    }

    /** Formats the operation as one line, with times in milliseconds since {@code originNanos}. */
    String describe(long originNanos) {
        String request = switch (action) {
            case Action.Get _ -> "get";
            case Action.Put put -> "put " + put.value() + (put.expected() == null ? "" : " over " + put.expected());
            case Action.Delete _ -> "delete";
        };
        String result = switch (outcome) {
            case Outcome.Found(String value) -> "found " + value;
            case Outcome.Absent _ -> "found nothing";
            case Outcome.Applied _ -> "applied";
            case Outcome.NotApplied(String reason) -> "not applied (" + reason + ")";
            case Outcome.Unknown(String reason) -> "unknown (" + reason + "): may take effect later or never";
        };
        return String.format(
                Locale.ROOT,
                "%12.3f .. %12.3f ms  %-8s #%-6d %s -> %s",
                (invokedNanos - originNanos) / 1e6,
                (completedNanos - originNanos) / 1e6,
                client,
                id,
                request,
                result);
    }
}
