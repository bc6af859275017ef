package io.kvcluster.node.simulation;

import static io.kvcluster.node.simulation.StrongScript.applied;
import static io.kvcluster.node.simulation.StrongScript.core;
import static io.kvcluster.node.simulation.StrongScript.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** With two full disks of three, a put that needs one of them fails with DISK_FULL instead of timing out. */
@Tag("slow")
class TwoDisksFullTest {
    private static final String VALUE = "x".repeat(1_000);

    @ParameterizedTest(name = "single-leader write quorum {0}, the leader has space: {1}")
    @CsvSource({"0, true", "0, false", "2, true", "2, false", "3, true"})
    void putsAreRefusedAndDeletesWork(int write, boolean leaderHasSpace) {
        StrongScript strong = StrongScript.of(3, write, NodeSetup.DEFAULT);
        MoveScript script = strong.script;
        SimMachine free = leaderHasSpace ? strong.leader() : strong.followers().getFirst();
        script.othersThan(free).forEach(machine -> machine.limitFreeSpace(2L * SimCluster.SEGMENT_BYTES));
        script.await(
                "two disks are full",
                () -> script.othersThan(free).stream()
                        .allMatch(
                                machine -> core(machine).store().report().log().diskFull()));
        strong.runForMillis(1_000);

        List<Key> keys = strong.keys(ConsistencyLevel.values().length);
        for (ConsistencyLevel level : ConsistencyLevel.values()) {
            Key key = keys.get(level.ordinal());
            boolean needsOneDisk = write == 0 && (level == ConsistencyLevel.LOCAL || level == ConsistencyLevel.ONE);
            long before = strong.nowMillis();
            List<SimMachine> coordinators = write == 0 ? strong.replicas() : List.of(strong.leader());
            for (SimMachine machine : needsOneDisk ? script.othersThan(free) : coordinators) {
                if (!needsOneDisk || level == ConsistencyLevel.LOCAL) {
                    refused(script.put(machine, key, VALUE, level), Reason.DISK_FULL);
                }
                refused(script.putIfVersion(machine, key, VALUE, 0), Reason.DISK_FULL);
            }
            assertThat(strong.nowMillis() - before)
                    .as("milliseconds at %s", level)
                    .isLessThan(500);
            assertThat(script.get(free, key, ConsistencyLevel.ALL)).isEmpty();
            if (needsOneDisk) {
                for (SimMachine machine : level == ConsistencyLevel.ONE ? coordinators : List.of(free)) {
                    applied(script.put(machine, key, VALUE, level));
                }
            }
            applied(script.delete(strong.leader(), key, level));
        }

        strong.replicas().forEach(machine -> machine.setDiskFull(false));
        strong.runForMillis(3_000);
        applied(script.put(strong.leader(), strong.key, VALUE, ConsistencyLevel.ALL));
    }

    /** Writes continue while the disks fill, so some are sent before the coordinator knows of it. */
    @ParameterizedTest(name = "single-leader write quorum {0}, level {1}")
    @CsvSource({"0, EVENTUAL", "0, ALL", "0, STRONG", "2, QUORUM"})
    @Tag("tier2")
    void aPutInFlightNamesTheCauseAndIsRefusedOnlyIfItLeftNoTrace(int write, ConsistencyLevel level) {
        StrongScript strong = StrongScript.of(3, write, NodeSetup.DEFAULT);
        SimMachine free = strong.leader();
        List<Key> keys = strong.keys(300);
        keys.forEach(key -> applied(strong.script.put(free, key, "old", level)));
        strong.followers().forEach(machine -> machine.setDiskFull(true));
        Map<Key, AtomicReference<Outcome>> puts = new LinkedHashMap<>();
        for (Key key : keys) {
            puts.put(key, strong.script.putAsync(free, key, VALUE, level));
            if (puts.size() % 8 == 0) {
                strong.runForMillis(1);
            }
        }
        strong.script.await("the puts end", () -> puts.values().stream().allMatch(put -> put.get() != null));
        strong.replicas().forEach(machine -> machine.setDiskFull(false));
        strong.runForMillis(5_000);

        assertThat(puts.values()).anyMatch(put -> put.get() instanceof Outcome.Unknown);
        puts.forEach((key, put) -> {
            if (put.get() instanceof Outcome.Unknown unknown) {
                assertThat(unknown.reason()).as(unknown.message()).isEqualTo(Reason.DISK_FULL);
            } else if (put.get() instanceof Outcome.NotApplied) {
                refused(put.get(), Reason.DISK_FULL);
                assertThat(strong.script.get(free, key, ConsistencyLevel.ALL)).containsExactly("old");
            }
        });
    }

    @ParameterizedTest(name = "single-leader write quorum {0}, level {1}")
    @CsvSource({"0, QUORUM", "0, STRONG", "2, QUORUM"})
    void aDeleteNamesTheCauseOnceTheReserveIsUsedUp(int write, ConsistencyLevel level) {
        StrongScript strong = StrongScript.of(3, write, NodeSetup.DEFAULT);
        SimMachine free = strong.leader();
        List<SimMachine> full = strong.followers();
        for (Key key : strong.keys(5_000)) {
            full.forEach(machine -> machine.limitFreeSpace(0));
            Outcome outcome = strong.script.delete(free, key, level);
            if (!(outcome instanceof Outcome.Applied)) {
                assertThat(outcome).hasFieldOrPropertyWithValue("reason", Reason.DISK_FULL);
                return;
            }
        }
        throw new AssertionError("the reserve was not used up");
    }
}
