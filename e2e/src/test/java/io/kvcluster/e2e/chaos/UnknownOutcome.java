package io.kvcluster.e2e.chaos;

import io.kvcluster.e2e.testbed.PodAddress;
import io.kvcluster.history.Operation;
import io.kvcluster.history.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A write whose outcome is unknown, and its circumstances.
 *
 * @param target the container to which the client sent it; empty if the reason names none
 * @param cause the latest node fault that excuses it
 */
record UnknownOutcome(
        Operation operation, String reason, Optional<Containers.Start> target, Optional<InjectedFault> cause) {
    /** A client port distinguishes the target from the peers that a node's message may name. */
    private static final Pattern TARGET =
            Pattern.compile("([\\w.-]+):(?:" + PodAddress.GRPC_PORT + "|" + PodAddress.RESP_PORT + ")\\b");

    private static final long SECOND = 1_000_000_000L;

    /** Returns the unknown outcomes of a run, in the order of their invocation. */
    static List<UnknownOutcome> of(ChaosRun run) {
        List<UnknownOutcome> all = new ArrayList<>();
        for (Population population : run.populations()) {
            for (Operation operation : population.history().operations()) {
                if (operation.outcome() instanceof Outcome.Unknown(String reason)) {
                    all.add(new UnknownOutcome(
                            operation,
                            reason,
                            target(operation, reason, run.containers()),
                            run.faults().stream()
                                    .filter(fault -> fault.excuses(operation))
                                    .max(Comparator.comparingLong(
                                            fault -> fault.fault().fromNanos()))));
                }
            }
        }
        all.sort(Comparator.comparingLong(unknown -> unknown.operation().invokedNanos()));
        return all;
    }

    /**
     * Returns the container that had the address when the operation was invoked, or else the first that had it before the operation completed.
     * Start times are rounded down, so a container of the last second may not have existed yet.
     */
    private static Optional<Containers.Start> target(Operation operation, String reason, List<Containers.Start> all) {
        Matcher address = TARGET.matcher(reason);
        if (!address.find()) {
            return Optional.empty();
        }
        String host = address.group(1);
        return all.stream()
                .filter(start -> host.equals(start.address()) || (host + ".").startsWith(start.pod() + "."))
                .filter(start -> start.nanos() <= operation.completedNanos())
                .sorted(Comparator.comparingLong(Containers.Start::nanos))
                .reduce((earlier, later) -> later.nanos() + SECOND <= operation.invokedNanos() ? later : earlier);
    }

    /** Describes the target with its age at the invocation, such as "kv-0, 12 s old". */
    String describeTarget() {
        return target.map(start ->
                        start.pod() + ", " + Math.max(0, operation.invokedNanos() - start.nanos()) / SECOND + " s old")
                .orElse("an unidentified pod");
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "the write of %s to %s, after %.1f s: %s",
                operation.key(),
                describeTarget(),
                (operation.completedNanos() - operation.invokedNanos()) / 1e9,
                reason);
    }
}
