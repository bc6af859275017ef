package io.kvcluster.operator.nodeadmin;

import io.kvcluster.proto.backup.JobProgress;
import java.util.Optional;

/** Describes a node's running job on the archive, in steps that cause few status writes. */
public final class JobText {
    private static final int STEP = 1_000;

    private JobText() {}

    /** Empty for a short job that nothing delays. */
    public static Optional<String> of(JobProgress progress) {
        if (!progress.getDelay().isEmpty()) {
            return Optional.of("repeating a request; " + progress.getDelay());
        }
        return progress.getRequests() < STEP
                ? Optional.empty()
                : Optional.of(progress.getRequests() / STEP * STEP + " requests to the archive so far");
    }
}
