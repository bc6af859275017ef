package io.kvcluster.node.simulation;

import static io.kvcluster.node.simulation.CounterHistory.Kind.INCREMENT;
import static io.kvcluster.node.simulation.CounterHistory.Kind.READ;
import static io.kvcluster.node.simulation.CounterHistory.Kind.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class TxnSimTest {
    private static final int SEEDS = 10;
    private static final SimRuns.Kind KIND = SimRuns.Kind.TXN;

    @Test
    @Tag("tier2")
    @Tag("transaction")
    void transactionsStaySerializableUnderFaults() {
        SimRuns runs = SimRuns.of(KIND, SimRuns.FIRST_SEED, SEEDS, seed -> KIND.run(seed, false), _ -> {});

        assertThat(runs.failures().stream().map(Simulation.Result::describe)).isEmpty();
        assertThat(runs.unreached()).as(runs.summary()).isEmpty();
    }

    @Test
    void theCheckRejectsBadHistories() {
        assertThat(one().add(INCREMENT, 1, 1, 3).violation()).get().asString().startsWith("lost update");
        assertThat(one().add(READ, 0, 3, 4).violation()).get().asString().startsWith("stale value");
        assertThat(one().add(INCREMENT, 3, 3, 4).violation()).get().asString().startsWith("counted too often");
        assertThat(one().add(READ, 2, 3, 4).add(UNKNOWN, 0, 5, 6).violation()).isPresent();
        assertThat(one().add(READ, 0, 1, 4)
                        .add(UNKNOWN, 0, 3, 4)
                        .add(READ, 1, 5, 6)
                        .add(READ, 2, 7, 8)
                        .violation())
                .isEmpty();
    }

    private static CounterHistory one() {
        return new CounterHistory().add(INCREMENT, 1, 0, 2);
    }
}
