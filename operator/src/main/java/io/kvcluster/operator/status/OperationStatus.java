package io.kvcluster.operator.status;

import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.Operation;
import io.kvcluster.operator.moves.MoveProgress;
import io.kvcluster.operator.observation.Observation;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Builds status.operation, which describes the ring change in progress. Its start time and totals are stored only in
 * the status.
 */
public final class OperationStatus {
    private static final double GIB = 1L << 30;

    /** Fixed costs dominate the duration of a smaller transfer, so its rate would mislead. */
    private static final long MIN_BYTES_FOR_RATE = 64L << 20;

    private OperationStatus() {}

    static Optional<Operation> of(Observation observation, MoveProgress progress, @Nullable KvClusterStatus before) {
        return switch (progress) {
            case MoveProgress.Complete() -> Optional.empty();
            case MoveProgress.Unknown() -> Optional.ofNullable(before == null ? null : before.operation());
            case MoveProgress.InProgress now -> Optional.of(of(now, before, observation.now()));
        };
    }

    private static Operation of(MoveProgress.InProgress now, @Nullable KvClusterStatus status, Instant time) {
        Operation before = status == null || status.operation() == null
                ? null
                : status.operation().goal().equals(now.goal()) ? status.operation() : null;
        int done = before == null ? 0 : before.copiesDone();
        int total = before == null ? now.copiesLeft() : Math.max(before.copiesTotal(), done + now.copiesLeft());
        return new Operation(
                now.type(),
                now.goal(),
                now.partitionsMoving(),
                total - now.copiesLeft(),
                total,
                now.bytesLeft(),
                Math.max(before == null ? 0 : before.bytesTotal(), now.bytesLeft()),
                now.pending().lowestCopies(),
                now.pending().joining(),
                now.pending().leaving(),
                now.waitingFor().isEmpty() ? null : now.waitingFor(),
                before == null || before.since() == null
                        ? time.truncatedTo(ChronoUnit.SECONDS).toString()
                        : before.since());
    }

    /**
     * The content of a Kubernetes event.
     *
     * @param reason the CamelCase event reason
     */
    public record Announcement(String reason, String text) {}

    /**
     * Returns events for operations that started or finished since the previous status. A replacement finishes when
     * every partition is fully replicated, even if another operation follows, such as the rejoin of the returning pod.
     */
    public static List<Announcement> announcements(@Nullable Operation before, @Nullable Operation now, Instant time) {
        List<Announcement> announcements = new ArrayList<>();
        if (before != null && isReplacement(before) && (now == null || !isReplacement(now))) {
            announcements.add(new Announcement(
                    before.type() + "Done",
                    "member replacement finished and all partitions are fully replicated: " + summary(before, time)));
        } else if (before != null && now == null) {
            announcements.add(new Announcement(
                    before.type() + "Done",
                    "rebalance finished with " + goalText(before) + ": " + summary(before, time)));
        }
        if (now != null && (before == null || !before.goal().equals(now.goal()))) {
            announcements.add(new Announcement(now.type(), startText(now)));
        }
        return announcements;
    }

    private static String startText(Operation operation) {
        return isReplacement(operation)
                ? "member replacement started towards " + goalText(operation)
                        + "; see the AdvanceRing event for the member and status.operation for progress"
                : "rebalance started towards " + goalText(operation) + "; see status.operation for progress";
    }

    /** Rewords the goal for events. The stored goal identifies the operation, so its format cannot change. */
    private static String goalText(Operation operation) {
        return operation.goal().replaceFirst("(\\d+) copies", "replication factor $1");
    }

    private static boolean isReplacement(Operation operation) {
        return operation.type().equals("Replace");
    }

    /** Formats the amount of data copied and, if known, the duration. */
    private static String summary(Operation operation, Instant end) {
        String text = operation.copiesTotal() + " replicas copied, about " + operation.bytesTotal() + " bytes";
        if (operation.since() == null) {
            return text;
        }
        long seconds = Math.max(
                0, Duration.between(Instant.parse(operation.since()), end).toSeconds());
        String rate = operation.bytesTotal() < MIN_BYTES_FOR_RATE
                ? ""
                : " (" + Math.round(seconds * GIB / operation.bytesTotal()) + " s per GiB)";
        return text + ", in " + seconds + " s" + rate;
    }

    /** Formats the operation for the Progressing condition. */
    static String text(Operation operation) {
        return operation.type() + " to " + operation.goal() + ": " + operation.copiesDone() + " of "
                + operation.copiesTotal() + " replicas copied, " + operation.partitionsMoving() + " partitions moving"
                + (operation.blockedBy() == null ? "" : "; waiting for: " + operation.blockedBy());
    }
}
