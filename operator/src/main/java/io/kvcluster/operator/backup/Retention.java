package io.kvcluster.operator.backup;

import io.kvcluster.crd.BackupStatus;
import io.kvcluster.proto.backup.ApplyRetentionRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides when ApplyRetention runs for a cluster. Pure: each event returns the next state.
 *
 * @param request the value of the annotation when the last run began
 * @param running whether a run is in progress
 * @param failure the failure of the last run
 * @param deletionOwed whether the last run was not allowed to delete
 * @param unconfirmed the UIDs of completed backups that the last report lacked. That report may be older than they are,
 *     so a second run has to confirm the loss.
 */
record Retention(
        @Nullable String request,
        boolean running,
        Optional<Failure> failure,
        boolean deletionOwed,
        Set<String> unconfirmed) {
    static final Duration INTERVAL = Duration.ofHours(24);
    /** The interval while the archive has no recovery point. */
    static final Duration INTERVAL_WITHOUT_WINDOW = Duration.ofMinutes(5);

    /** The interval after a run that found damage or had to defer deletion. New snapshots need time to finish. */
    static final Duration INTERVAL_AFTER_OBSTACLE = Duration.ofHours(6);

    static final Duration INTERVAL_AFTER_NEW_CHAIN = Duration.ofSeconds(30);
    static final Duration FIRST_BACKOFF = Duration.ofSeconds(5);
    /** A run lists the whole archive, so failed runs are not repeated often. */
    static final Duration MAX_BACKOFF = Duration.ofHours(1);

    static final Retention IDLE = new Retention(null, false, Optional.empty(), false, Set.of());

    record Failure(String message, Instant at, Duration backoff) {}

    /** @param deferred why the node deleted nothing although the operator allowed it; empty if it could delete */
    record Findings(String deferred, boolean damagedChains) {
        static final Findings NONE = new Findings("", false);
    }

    /**
     * @param annotation the current value of the annotation that requests a run
     * @param mayDelete whether a run would be allowed to delete
     * @param newChain whether a chain has started since the last run
     * @param previous the findings of the last runs
     */
    boolean isDue(
            BackupStatus status,
            @Nullable String annotation,
            boolean recoverable,
            boolean mayDelete,
            boolean newChain,
            Findings previous,
            Instant now) {
        if (running) {
            return true;
        }
        if (failure.isPresent()) {
            return !Objects.equals(annotation, request)
                    || !now.isBefore(failure.get().at().plus(failure.get().backoff()));
        }
        if ((annotation != null && !annotation.equals(status.retentionRequest()))
                || !unconfirmed.isEmpty()
                || (deletionOwed && mayDelete)) {
            return true;
        }
        String last = status.lastRetentionTime();
        if (last == null) {
            return recoverable;
        }
        Duration interval = INTERVAL;
        if (newChain && recoverable) {
            interval = INTERVAL_AFTER_NEW_CHAIN;
        } else if (status.earliestRecoveryTime() == null && recoverable && previous.equals(Findings.NONE)) {
            interval = INTERVAL_WITHOUT_WINDOW;
        } else if (!previous.equals(Findings.NONE)) {
            interval = INTERVAL_AFTER_OBSTACLE;
        }
        return !now.isBefore(Instant.parse(last).plus(interval));
    }

    /**
     * Returns the state for the next call. Once a call of a run has forbidden deletion, the later ones do too. A
     * confirmation deletes nothing either, because it follows the previous run at once.
     */
    Retention calling(@Nullable String annotation, boolean mayDelete) {
        return running
                ? new Retention(request, true, failure, deletionOwed || !mayDelete, unconfirmed)
                : new Retention(annotation, true, failure, !mayDelete, unconfirmed);
    }

    ApplyRetentionRequest call(Duration window) {
        return ApplyRetentionRequest.newBuilder()
                .setWindowMillis(window.toMillis())
                .setBackupRunning(!allowsDeletion())
                .build();
    }

    boolean allowsDeletion() {
        return !deletionOwed && unconfirmed.isEmpty();
    }

    Retention failed(String message, Instant now) {
        Duration backoff =
                failure.map(before -> before.backoff().multipliedBy(2)).orElse(FIRST_BACKOFF);
        Failure next = new Failure(message, now, backoff.compareTo(MAX_BACKOFF) < 0 ? backoff : MAX_BACKOFF);
        return new Retention(request, false, Optional.of(next), deletionOwed, unconfirmed);
    }

    /** Returns the backups, of those that this run's report lacks, whose loss is confirmed. */
    Set<String> confirmed(Set<String> withoutManifest) {
        return withoutManifest.stream().filter(unconfirmed::contains).collect(Collectors.toSet());
    }

    Retention finished(Set<String> withoutManifest) {
        Set<String> next = withoutManifest.stream()
                .filter(uid -> !unconfirmed.contains(uid))
                .collect(Collectors.toSet());
        return new Retention(request, false, Optional.empty(), deletionOwed, next);
    }
}
