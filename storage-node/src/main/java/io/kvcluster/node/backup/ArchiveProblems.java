package io.kvcluster.node.backup;

import io.kvcluster.node.seams.ArchiveDeniedException;
import io.kvcluster.proto.backup.ArchiveProblem;
import java.io.IOException;
import java.util.Objects;

/** Describes failures for the operator. */
final class ArchiveProblems {
    private ArchiveProblems() {}

    static ArchiveProblem of(ArchiveProblem.Kind kind, String message) {
        return ArchiveProblem.newBuilder().setKind(kind).setMessage(message).build();
    }

    static ArchiveProblem of(IOException failure) {
        ArchiveProblem.Kind kind = switch (failure) {
            case ArchiveDeniedException _ -> ArchiveProblem.Kind.DENIED;
            case DamagedArchiveException _ -> ArchiveProblem.Kind.DAMAGED;
            case PlanRefusedException refused -> refused.kind();
            default -> ArchiveProblem.Kind.UNREACHABLE;
        };
        return of(kind, Objects.requireNonNullElse(failure.getMessage(), failure.toString()));
    }
}
