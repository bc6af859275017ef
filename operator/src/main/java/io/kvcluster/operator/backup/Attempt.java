package io.kvcluster.operator.backup;

import io.fabric8.kubernetes.api.model.Condition;
import io.kvcluster.crd.BackupState;
import io.kvcluster.crd.KvBackupStatus;
import io.kvcluster.operator.nodeadmin.CallResult;
import io.kvcluster.proto.backup.ArchiveProblem;
import io.kvcluster.proto.backup.BackupProgress;
import io.kvcluster.proto.backup.CompleteBackupResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Decides the next status of an unfinished backup. Pure: each decision contains the next attempt.
 *
 * @param waitingSince when this process began to work on the backup, or last saw its verification advance
 * @param blocked the current series of problems
 * @param verifiedBytes the furthest that a verification has come
 */
record Attempt(Instant waitingSince, Optional<Blocked> blocked, long verifiedBytes) {
    /** How long problems may persist before the backup fails. */
    static final Duration PROBLEM_DEADLINE = Duration.ofHours(1);
    /** How long a backup may wait without a problem, as it does for the first snapshots of a large cluster. */
    static final Duration WAITING_DEADLINE = Duration.ofHours(24);
    /**
     * A node returns a problem once, and then reports progress until it fails again. The problem counts as solved after this time.
     */
    static final Duration PROBLEM_REPEATS_WITHIN = Duration.ofMinutes(5);

    static final Duration RETRY_DELAY = Duration.ofSeconds(3);

    private static final String WAITING = "waiting for a recovery point of every partition";

    /**
     * @param last when the problem was last seen
     * @param reportedByNode whether the problem came from CompleteBackup
     */
    record Blocked(Instant since, Instant last, boolean reportedByNode) {}

    /** @param damage set if verification found a damaged object */
    record Decision(KvBackupStatus status, Attempt next, Optional<ArchiveProblem> damage) {
        Decision(KvBackupStatus status, Attempt next) {
            this(status, next, Optional.empty());
        }
    }

    static Attempt start(Instant now) {
        return new Attempt(now, Optional.empty(), 0);
    }

    boolean isDue(Instant now) {
        return blocked.filter(Blocked::reportedByNode)
                .filter(problem -> now.isBefore(problem.last().plus(RETRY_DELAY)))
                .isEmpty();
    }

    /**
     * Returns empty if the next step is a call to a node.
     *
     * @param ahead an older unfinished backup of the cluster. A cluster verifies one backup at a time.
     */
    Optional<Decision> beforeCall(Request backup, Source source, Optional<Request> ahead, Instant now) {
        return switch (source) {
            case Source.Unknown _ -> Optional.of(new Decision(backup.status(), this));
            case Source.Unavailable(String problem) -> Optional.of(blockedBy(backup, problem, false, now));
            case Source.Ready ready -> beforeCall(backup, ready.clusterId(), ahead, now);
        };
    }

    private Optional<Decision> beforeCall(Request backup, String clusterId, Optional<Request> ahead, Instant now) {
        String bound = backup.status().clusterId();
        if (bound != null && !bound.equals(clusterId)) {
            return Optional.of(failed(
                    backup,
                    "KvCluster " + backup.cluster().name() + " was replaced during the backup: its ID changed from "
                            + bound + " to " + clusterId));
        }
        if (ahead.isPresent()) {
            String message = "waiting for KvBackup " + ahead.get().name() + " to finish";
            return Optional.of(new Decision(backup.with(BackupState.PENDING, message), start(now)));
        }
        // The ID is stored before the first call, so that the backup never continues on another cluster.
        return bound == null
                ? Optional.of(new Decision(backup.started(clusterId, WAITING), start(now)))
                : Optional.empty();
    }

    Decision afterCall(Request backup, Source.Ready source, CallResult<CompleteBackupResponse> result, Instant now) {
        return switch (result) {
            case CallResult.Failed<CompleteBackupResponse>(String why) ->
                blockedBy(
                        backup,
                        why + "; the operator retries on another node. If this persists, check the cluster's pods",
                        false,
                        now);
            case CallResult.Responded<CompleteBackupResponse>(CompleteBackupResponse response) ->
                switch (response.getResultCase()) {
                    case COMPLETED -> new Decision(backup.completed(response.getCompleted()), this);
                    case PROBLEM -> problem(backup, response.getProblem(), now);
                    case PROGRESS, RESULT_NOT_SET -> progress(backup, source, response.getProgress(), now);
                };
        };
    }

    private Decision problem(Request backup, ArchiveProblem problem, Instant now) {
        return switch (problem.getKind()) {
            case DAMAGED ->
                new Decision(
                        backup.with(BackupState.FAILED, "verification failed: " + problem.getMessage()),
                        this,
                        Optional.of(problem));
            // The node rejects the request itself, so waiting cannot help.
            case NOT_FOUND, NO_RECOVERY_POINT -> failed(backup, problem.getMessage());
            default -> blockedBy(backup, problem.getMessage(), true, now);
        };
    }

    private Decision progress(Request backup, Source.Ready source, BackupProgress progress, Instant now) {
        if (!progress.getDelay().isEmpty()) {
            return blockedBy(backup, progress.getDelay(), true, now);
        }
        if (progress.getVerifying() && progress.getVerifiedBytes() > verifiedBytes) {
            return new Decision(
                    backup.verifying(progress), new Attempt(now, Optional.empty(), progress.getVerifiedBytes()));
        }
        if (blocked.filter(Blocked::reportedByNode)
                .filter(problem -> now.isBefore(problem.last().plus(PROBLEM_REPEATS_WITHIN)))
                .isPresent()) {
            return new Decision(backup.status(), this);
        }
        Optional<Condition> unrecoverable = source.recoverable()
                .filter(condition -> !progress.getVerifying() && "False".equals(condition.getStatus()));
        String waiting = WAITING
                + unrecoverable.map(condition -> ": " + condition.getMessage()).orElse("");
        if (unrecoverable
                .filter(condition -> !"SnapshotPending".equals(condition.getReason()))
                .isPresent()) {
            return blockedBy(backup, waiting, false, now);
        }
        if (!now.isBefore(waitingSince.plus(WAITING_DEADLINE))) {
            return failed(
                    backup,
                    "the backup made no progress for " + WAITING_DEADLINE.toHours()
                            + " hours; check the cluster's Recoverable condition");
        }
        KvBackupStatus status =
                progress.getVerifying() ? backup.verifying(progress) : backup.with(BackupState.RUNNING, waiting);
        return new Decision(status, new Attempt(waitingSince, Optional.empty(), verifiedBytes));
    }

    private Decision blockedBy(Request backup, String problem, boolean reportedByNode, Instant now) {
        Instant since = blocked.map(Blocked::since).orElse(now);
        if (!now.isBefore(since.plus(PROBLEM_DEADLINE))) {
            return failed(backup, "blocked for " + PROBLEM_DEADLINE.toMinutes() + " minutes: " + problem);
        }
        return new Decision(
                backup.with(BackupState.PENDING, problem),
                new Attempt(waitingSince, Optional.of(new Blocked(since, now, reportedByNode)), verifiedBytes));
    }

    private Decision failed(Request backup, String why) {
        return new Decision(
                backup.with(BackupState.FAILED, why + ". A failed backup is not retried; create another KvBackup"),
                this);
    }
}
