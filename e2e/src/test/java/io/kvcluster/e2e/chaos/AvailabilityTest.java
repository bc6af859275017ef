package io.kvcluster.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.client.Level;
import io.kvcluster.e2e.cluster.Digests;
import io.kvcluster.e2e.traffic.FaultInterval;
import io.kvcluster.history.Action;
import io.kvcluster.history.History;
import io.kvcluster.history.Operation;
import io.kvcluster.history.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AvailabilityTest {
    private final List<InjectedFault> faults = new ArrayList<>();
    private final List<Operation> operations = new ArrayList<>();

    private void fault(FaultKind kind, long from, long to, long recovery) {
        faults.add(new InjectedFault(
                kind,
                "kv-0",
                Set.of(),
                new FaultInterval("fault", from, to),
                new InjectedFault.Recovery(Optional.of(Duration.ofNanos(recovery)), Optional.empty())));
    }

    private void put(String client, long from, long to, Outcome outcome) {
        int id = operations.size() + 1;
        operations.add(new Operation(id, client, "key", Action.put("v" + id), outcome, from, to));
    }

    private Availability availability() {
        return new Availability(new ChaosRun(
                Duration.ofSeconds(1),
                List.of(),
                faults,
                List.of(new Population("keys", Level.STRONG, new History(operations), Map.of())),
                List.of(),
                Map.of(),
                Duration.ZERO,
                new Digests.Comparison(1, Set.of(), 0, 0),
                List.of(),
                List.of(),
                Map.of(),
                Optional.empty(),
                Optional.empty(),
                List.of()));
    }

    @Test
    void countsRequestsFromTheStartOfANodeFaultUntilTheNodeIsBack() {
        fault(FaultKind.KILL_9, 100, 110, 40);
        fault(FaultKind.SCALE_UP, 0, 1_000, 0);
        put("c0", 10, 20, Outcome.applied());
        put("c0", 90, 105, Outcome.unknown("NO_ANSWER: connection reset"));
        put("c0", 120, 130, Outcome.notApplied("another value was there"));
        put("c0-saw", 120, 130, Outcome.notApplied("another value was there"));
        put("c0", 145, 160, Outcome.applied());
        put("c0", 200, 210, Outcome.notApplied("OVERLOADED: queue full"));

        assertThat(availability().shareTable())
                .contains("| strong | 3 | 1 | 66.666% | 99.90%: missed | 60.000% of 5 |");
        assertThat(availability().failureTable())
                .contains("| strong | write, outcome unknown | `NO_ANSWER` | 1 | kill -9 (1) |")
                .contains("| strong | write, not applied | `OVERLOADED` | 1 | no faulty node (1) |");
    }

    @Test
    void excludesTheTimeInWhichTwoNodesAreFaulty() {
        fault(FaultKind.KILL_9, 100, 200, 0);
        fault(FaultKind.PAUSE, 150, 300, 0);
        put("c0", 110, 120, Outcome.applied());
        put("c0", 160, 170, Outcome.notApplied("NO_LEADER: no majority"));

        assertThat(availability().shareTable()).contains("| strong | 1 | 0 | 100.000% |");
        assertThat(availability().failureTable()).contains("two faults at once (1)");
    }

    @Test
    void aGoalIsMetOnlyWithEnoughOperations() {
        fault(FaultKind.KILL_9, 0, 10_000, 0);
        for (int i = 0; i < 999; i++) {
            put("c0", i, i, Outcome.applied());
        }
        assertThat(availability().shareTable()).contains("99.90%: not checked (too few operations)");
        put("c0", 1_000, 1_001, Outcome.unknown("TIMEOUT: no response"));
        assertThat(availability().shareTable()).contains("99.90%: met");
        put("c0", 1_002, 1_003, Outcome.unknown("TIMEOUT: no response"));
        assertThat(availability().shareTable()).contains("99.90%: missed");
    }
}
