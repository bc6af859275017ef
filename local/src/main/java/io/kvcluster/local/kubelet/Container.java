package io.kvcluster.local.kubelet;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * State of a pod's container: the running process or the waiting reason, the restart count and the last termination.
 * Confined to the kubelet thread.
 */
final class Container {
    static final Duration MAX_BACK_OFF = Duration.ofSeconds(5);
    private static final Duration INITIAL_BACK_OFF = Duration.ofMillis(300);
    /** A process that ran longer than this restarts without back-off. */
    private static final Duration BACK_OFF_RESET_AFTER = Duration.ofSeconds(30);

    /** A running process and its start time. */
    record Running(Process process, Instant startedAt) {}

    /** Exit code, start time and finish time of a terminated process. */
    record Terminated(int exitCode, Instant startedAt, Instant finishedAt) {
        String reason() {
            return exitCode == 0 ? "Completed" : "Error";
        }
    }

    private @Nullable Running running;
    private @Nullable Terminated lastTermination;
    private String waitingReason = "ContainerCreating";
    private String waitingMessage = "";
    private Instant notBefore = Instant.MIN;
    private Duration backOff = Duration.ZERO;
    private int restarts;

    Container(int restarts) {
        this.restarts = restarts;
    }

    Optional<Running> running() {
        return Optional.ofNullable(running);
    }

    Optional<Terminated> lastTermination() {
        return Optional.ofNullable(lastTermination);
    }

    boolean mayStart(Instant now) {
        return running == null && !now.isBefore(notBefore);
    }

    void markStarted(Process process, Instant now) {
        if (lastTermination != null) {
            restarts++;
        }
        running = new Running(process, now);
    }

    /** Records why the container cannot start and when to retry. */
    void markWaiting(String reason, String message, Instant until) {
        waitingReason = reason;
        waitingMessage = message;
        notBefore = until;
    }

    void markTerminated(Running exited, Instant now) {
        int code = exited.process().exitValue();
        lastTermination = new Terminated(code, exited.startedAt(), now);
        running = null;
        boolean stable = Duration.between(exited.startedAt(), now).compareTo(BACK_OFF_RESET_AFTER) > 0;
        Duration doubled = backOff.isZero() ? INITIAL_BACK_OFF : backOff.multipliedBy(2);
        backOff = stable ? Duration.ZERO : doubled.compareTo(MAX_BACK_OFF) > 0 ? MAX_BACK_OFF : doubled;
        markWaiting(
                "CrashLoopBackOff",
                "back-off " + backOff.toMillis() + " ms restarting failed container",
                now.plus(backOff));
    }

    String waitingReason() {
        return waitingReason;
    }

    String waitingMessage() {
        return waitingMessage;
    }

    int restarts() {
        return restarts;
    }
}
