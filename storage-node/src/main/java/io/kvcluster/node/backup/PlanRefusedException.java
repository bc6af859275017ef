package io.kvcluster.node.backup;

import io.kvcluster.proto.backup.ArchiveProblem;
import java.io.IOException;

/** The archive is intact, but does not have the requested cluster, backup or time. */
final class PlanRefusedException extends IOException {
    private static final long serialVersionUID = 1;

    private final ArchiveProblem.Kind kind;

    /** @param message names the cause and the remedy */
    PlanRefusedException(ArchiveProblem.Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    ArchiveProblem.Kind kind() {
        return kind;
    }
}
