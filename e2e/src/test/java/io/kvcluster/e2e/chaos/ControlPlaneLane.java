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
    private static final Duration AWAY_FIRST = Duration.ofSeconds(40);
    private static final Duration AWAY_EVERY = Duration.ofSeconds(140);
    private static final Duration LOOK = Duration.ofMillis(500);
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
        long away = System.nanoTime() + AWAY_FIRST.toNanos();
        while (!state.isOver()) {
            if (kinds.contains(FaultKind.OPERATOR_KILL) && System.nanoTime() >= kill) {
                kill += KILL_EVERY.toNanos();
                state.whileNobodyTouchesTheOperator(this::kill);
            } else if (kinds.contains(FaultKind.API_AWAY) && System.nanoTime() >= away) {
                away += AWAY_EVERY.toNanos();
                state.whileNobodyTouchesTheOperator(this::takeApiAway);
            } else {
                ChaosState.letPass(LOOK);
            }
        }
    }

    private void kill() {
        FaultInterval fault = FaultInterval.make("operator killed", () -> state.withApi(state.target::killOperator));
        done(FaultKind.OPERATOR_KILL, "operator", fault);
    }

    private void takeApiAway() {
        Duration time = Duration.ofSeconds(random.nextInt(SHORTEST_SECONDS, LONGEST_SECONDS + 1));
        AtomicReference<FaultInterval> fault = new AtomicReference<>();
        state.withoutApi(() -> fault.set(FaultInterval.make("API server outage", () -> {
            state.target.stopApiServer();
            try {
                ChaosState.letPass(time);
            } finally {
                state.target.startApiServer();
            }
        })));
        done(FaultKind.API_AWAY, "API server", fault.get());
    }

    private void done(FaultKind kind, String subject, FaultInterval fault) {
        if (state.await("the operator has recovered", state.target.patience(), state.target::operatorWorks)) {
            Duration works = Duration.ofNanos(System.nanoTime() - fault.toNanos());
            state.made(new InjectedFault(
                    kind, subject, Set.of(), fault, new InjectedFault.Recovery(Optional.of(works), Optional.empty())));
        }
    }
}
