package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.version.Hlc;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs three nodes with unsynchronized clocks, each 50 ppm faster than the next, for 30 days. The test uses complete
 * nodes and the real ring state machine, with restarts and disk replacements throughout. Idle hours are skipped by
 * applying only their drift to the clocks.
 */
class DriftingClocksTest {
    private static final int DAYS = 30;
    private static final int HOURS = 3;
    private static final int PPM = 50;
    private static final long HOUR = 3_600_000;
    private static final long DRIFT_MILLIS = HOURS * HOUR * PPM / 1_000_000;
    /** Time allowed for a quorum read or write to succeed on any node. */
    private static final long WITHIN_MILLIS = 20_000;

    private final Key key = Key.of("key");

    @Test
    @Tag("tier2")
    void thirtyDaysOfDriftWithRestartsAndReplacements() {
        MoveScript script = runWithDrift(DAYS, MoveFault.NONE);

        assertThat(script.cluster.machines)
                .allSatisfy(machine -> assertThat(aheadMillis(script, machine))
                        .as("%s does not follow a skewed clock", machine.name)
                        .isLessThan(3_000));
        assertThat(skewedNodes(script)).as("nodes that report clock skew").containsExactly("node-0", "node-2");
    }

    @Test
    @Tag("tier2")
    void detectsTimestampsFromAnUncorrectedClock() {
        assertThatThrownBy(() -> MoveFault.STAMP_BY_THE_OWN_CLOCK.planted.apply(
                        () -> runWithDrift(DAYS, MoveFault.STAMP_BY_THE_OWN_CLOCK)))
                .isInstanceOf(AssertionError.class);
    }

    /**
     * All HLC timestamps, including those on disk, are an hour ahead, as in a cluster that once followed a fast clock.
     */
    @Test
    void aClusterAheadOfAllWallClocksKeepsServingAndAcceptsNewStores() {
        MoveScript script = new MoveScript(3, 3, 2, 2, MoveFault.NONE);
        script.cluster.replacesMembers = true;
        script.cluster.machines.forEach(machine -> machine.clock.offsetMillis(HOUR));
        script.cluster.world.runForMillis(500);
        String last = write(script, "an hour ahead");
        script.cluster.machines.forEach(machine -> machine.clock.offsetMillis(0));
        for (SimMachine machine : script.cluster.machines) {
            machine.kill();
            last = write(script, "without " + machine.name);
            machine.boot();
            script.await(
                    "all are linked",
                    () -> script.cluster.converged(script.ring().epoch()));
            assertThat(read(script)).isEqualTo(last);
        }
        SimMachine replaced = script.cluster.machines.getLast();
        replaced.loseDisk();
        replaced.boot();
        script.awaitSettled();
        assertThat(script.get(replaced, key, ConsistencyLevel.ALL)).containsExactly(last);
        assertThat(aheadMillis(script, replaced)).isGreaterThan(HOUR - 120_000);

        script.cluster.machines.forEach(machine -> machine.clock.offsetMillis(2 * HOUR));
        script.cluster.world.runForMillis(500);
        assertThat(aheadMillis(script, replaced))
                .as("the clocks have caught up")
                .isLessThan(100);
        assertThat(read(script)).isEqualTo(last);
    }

    @Test
    void oneClockAnHourAheadAdvancesNoHlc() {
        MoveScript script = new MoveScript(3, 3, 2, 2, MoveFault.NONE);
        SimMachine wrong = script.cluster.machine("node-0");
        wrong.clock.offsetMillis(HOUR);
        script.cluster.world.runForMillis(500);
        assertThat(skewedNodes(script)).containsExactly("node-0");
        assertThat(script.put(wrong, key, "refused", ConsistencyLevel.LOCAL))
                .isInstanceOfSatisfying(
                        Outcome.NotApplied.class,
                        refused -> assertThat(refused.reason()).isEqualTo(Reason.CLOCK_SKEW));
        assertThat(script.put(script.cluster.machine("node-1"), key, "kept", ConsistencyLevel.ALL))
                .as("the skewed node still accepts writes as a replica")
                .isInstanceOf(Outcome.Applied.class);
        wrong.kill();
        wrong.boot();
        script.await(
                "it is linked again",
                () -> script.cluster.converged(script.ring().epoch()));
        wrong.clock.offsetMillis(0);
        script.cluster.world.runForMillis(500);
        assertThat(script.get(wrong, key, ConsistencyLevel.QUORUM)).containsExactly("kept");
        assertThat(script.cluster.machines)
                .allSatisfy(machine -> assertThat(aheadMillis(script, machine)).isLessThan(3_000));
    }

    private MoveScript runWithDrift(int days, MoveFault fault) {
        MoveScript script = new MoveScript(3, 3, 2, 2, fault);
        script.cluster.replacesMembers = true;
        String last = write(script, "begin");
        for (int step = 1; step <= days * 24 / HOURS; step++) {
            script.cluster.machine("node-0").clock.offsetMillis(step * DRIFT_MILLIS);
            script.cluster.machine("node-2").clock.offsetMillis(-step * DRIFT_MILLIS);
            script.cluster.world.runForMillis(100);
            SimMachine machine = script.cluster.machines.get(step / 8 % 3);
            if (step % 40 == 0) {
                machine.loseDisk();
                machine.boot();
                script.awaitSettled();
            } else if (step % 8 == 0) {
                machine.kill();
                assertThat(read(script)).as("while %s is down", machine.name).isEqualTo(last);
                machine.boot();
                script.await(
                        "all are linked",
                        () -> script.cluster.converged(script.ring().epoch()));
            }
            if (step % 4 == 0) {
                assertThat(read(script)).isEqualTo(last);
                last = write(script, "step " + step);
            }
        }
        return script;
    }

    private String write(MoveScript script, String value) {
        retryOnAnyNode(
                script, machine -> script.put(machine, key, value, ConsistencyLevel.QUORUM) instanceof Outcome.Applied);
        return value;
    }

    private String read(MoveScript script) {
        String[] found = new String[1];
        retryOnAnyNode(script, machine -> {
            if (script.read(machine, key, ConsistencyLevel.QUORUM) instanceof Outcome.Read read) {
                found[0] = new String(read.siblings().getFirst().value(), StandardCharsets.UTF_8);
            }
            return found[0] != null;
        });
        return found[0];
    }

    /** Tries one node after another, as a client does. */
    private static void retryOnAnyNode(MoveScript script, Predicate<SimMachine> answered) {
        long until = script.cluster.world.nanos() + WITHIN_MILLIS * 1_000_000;
        while (script.cluster.machines.stream().filter(SimMachine::isResponsive).noneMatch(answered)) {
            assertThat(script.cluster.world.nanos()).as("no node serves").isLessThan(until);
            script.cluster.world.runForMillis(50);
        }
    }

    /** Returns how far the machine's HLC is ahead of the median wall clock. */
    private static long aheadMillis(MoveScript script, SimMachine machine) {
        return Hlc.millis(Objects.requireNonNull(machine.core())
                        .replicas()
                        .getFirst()
                        .repair()
                        .now())
                - script.cluster.machine("node-1").clock.wallMillis();
    }

    private static List<String> skewedNodes(MoveScript script) {
        return script.cluster.machines.stream()
                .filter(machine -> Objects.requireNonNull(machine.core())
                        .peers()
                        .clockReport()
                        .skewed())
                .map(machine -> machine.name)
                .toList();
    }
}
