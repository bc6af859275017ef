package io.kvcluster.local.kubelet;

import java.time.Instant;

/** Schedule and recent results of one probe of a running container. Confined to the kubelet thread. */
final class ProbeState {
    private final ProbeSpec spec;
    private Instant next;
    private boolean inFlight;
    private int failures;
    private int successes;
    private String lastFailure = "";
    private boolean warmingUp;

    ProbeState(ProbeSpec spec, Instant started) {
        this.spec = spec;
        this.next = started.plus(spec.initialDelay());
    }

    ProbeSpec spec() {
        return spec;
    }

    /** Returns whether the probe is due and, if so, marks it as in flight. */
    boolean startIfDue(Instant now) {
        if (inFlight || now.isBefore(next)) {
            return false;
        }
        inFlight = true;
        next = now.plus(spec.period());
        return true;
    }

    void record(Prober.Result result) {
        inFlight = false;
        warmingUp = result.warmingUp();
        if (result.success()) {
            successes++;
            failures = 0;
        } else {
            failures++;
            successes = 0;
            lastFailure = result.message();
        }
    }

    boolean hasSucceeded() {
        return successes >= spec.successThreshold();
    }

    boolean hasFailed() {
        return failures >= spec.failureThreshold();
    }

    /** Returns whether the last response came from a storage node that warms up. */
    boolean isWarmingUp() {
        return warmingUp;
    }

    String lastFailure() {
        return lastFailure;
    }

    int failures() {
        return failures;
    }
}
