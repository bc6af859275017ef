package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Outcome;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica of a shared Raft log that skips entries before it has copied their records. */
class LogGapTest extends SharedLogScript {
    LogGapTest() {
        super(3, archiving());
    }

    /** The preferred leader misses more entries than the others retain, and can copy no records. */
    private void openGap() {
        put(first, "old");
        script.cluster.world.runForMillis(2_000);
        first.takeOffline();
        script.cluster.world.runForMillis(2_000);
        put(second, "new");
        run(script, second, mset(50, "v".repeat(1_000)));
        IntStream.range(0, 12).forEach(_ -> put(second, "v".repeat(5_000)));
        put(second, "new");
        script.cluster.world.runForMillis(3_000);
        holdRepair();
        first.bringOnline();
        script.await(
                "it needs a state transfer",
                () -> first.core() != null && first.core().groups().report().stateTransfers() > 0);
        script.cluster.world.runForMillis(1_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReplicaWithAGapCommitsButServesNothing(boolean restarts) {
        share();
        openGap();
        if (restarts) {
            first.kill();
            first.boot();
            script.cluster.world.runForMillis(5_000);
        }
        assertValue(second, "new");
        script.leader(1).takeOffline();

        assertValue(first, "new");
        put(first, "newer");
        assertThat(first.leads(1)).isFalse();
        gate.release();
        script.await("it leads", () -> first.leads(1));
        assertValue(first, "newer");
    }

    @Test
    void aReplicaWithAGapClosesNoTimeAndIsNoSource() {
        share();
        openGap();
        AtomicLong closed = followClosedTime(first, 1);
        script.cluster.world.runForMillis(3_000);

        assertThat(closed).as("value").hasValue(0);
        assertThat(new ReplicaProbe(script, first, 1).storedEntries())
                .as("value")
                .isZero();
        gate.release();
        script.await("it closes a time", () -> closed.get() > 0);
    }

    @Test
    void aLogOfOnePartitionSkipsNothing() {
        openGap();
        script.othersThan(first).getLast().takeOffline();

        assertThat(script.put(second, key, "newer", ConsistencyLevel.STRONG))
                .as("value")
                .isNotInstanceOf(Outcome.Applied.class);
        gate.release();
        script.cluster.world.runForMillis(10_000);
        put(second, "newest");
    }
}
