package io.kvcluster.e2e.chaos;

import io.kvcluster.e2e.traffic.FaultInterval;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/** Kills the operator every minute and periodically stops the API server, independently of the other lanes. */
final class ControlPlaneLane implements Runnable {
    private static final Duration KILL_FIRST = Duration.ofSeconds(15);
    private static final Duration KILL_EVERY = Duration.ofSeconds(60);
    private static final Duration FIRST_OUTAGE_DELAY = Duration.ofSeconds(40);
    private static final Duration OUTAGE_INTERVAL = Duration.ofSeconds(140);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final int SHORTEST_SECONDS = 4;
    private static final int LONGEST_SECONDS = 12;

    private final ChaosState state;
    private final List<FaultKind> kinds;
    private final Random random;

    ControlPlaneLane(ChaosState state, List<FaultKind> kinds, long seed) {
        this.state = state;
        this.kinds = kinds;
        this.random = new Random(seed);
    }

    @Override
    public void run() {
        long kill = System.nanoTime() + KILL_FIRST.toNanos();
        long away = System.nanoTime() + FIRST_OUTAGE_DELAY.toNanos();
        while (!state.isOver()) {
            if (kinds.contains(FaultKind.OPERATOR_KILL) && System.nanoTime() >= kill) {
                kill += KILL_EVERY.toNanos();
                state.withOperatorLock(this::kill);
            } else if (kinds.contains(FaultKind.API_AWAY) && System.nanoTime() >= away) {
                away += OUTAGE_INTERVAL.toNanos();
                state.withOperatorLock(this::injectApiOutage);
            } else {
                ChaosState.sleep(POLL_INTERVAL);
            }
        }
    }

    private void kill() {
        FaultInterval fault = FaultInterval.measure("operator killed", () -> state.withApi(state.target::killOperator));
        awaitRecoveryAndRecord(FaultKind.OPERATOR_KILL, "operator", fault);
    }

    private void injectApiOutage() {
        Duration time = Duration.ofSeconds(random.nextInt(SHORTEST_SECONDS, LONGEST_SECONDS + 1));
        AtomicReference<FaultInterval> fault = new AtomicReference<>();
        state.withoutApi(() -> fault.set(FaultInterval.measure("API server outage", () -> {
            state.target.stopApiServer();
            try {
                ChaosState.sleep(time);
            } finally {
                state.target.startApiServer();
            }
        })));
        awaitRecoveryAndRecord(FaultKind.API_AWAY, "API server", fault.get());
    }

    private void awaitRecoveryAndRecord(FaultKind kind, String subject, FaultInterval fault) {
        if (state.await("the operator has recovered", state.target.patience(), state.target::isOperatorReady)) {
            Duration works = Duration.ofNanos(System.nanoTime() - fault.toNanos());
            state.recordFault(new InjectedFault(
                    kind, subject, Set.of(), fault, new InjectedFault.Recovery(Optional.of(works), Optional.empty())));
        }
    }
}
