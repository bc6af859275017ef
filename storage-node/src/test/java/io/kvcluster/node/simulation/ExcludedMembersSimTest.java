package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.NodeCore;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.proto.ring.MemberState;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Two of three members are cut off, accept writes between themselves, are excluded by a forced recovery, and return. */
class ExcludedMembersSimTest {
    private static final Key KEPT = Key.of("kept");
    private static final Key DELETED = Key.of("deleted");
    private static final Key DIVERGED = Key.of("diverged");
    private static final Key OUTSIDE = Key.of("written-outside");

    private final MoveScript script = new MoveScript(3, 3, 2, 2, MoveFault.NONE);
    private final SimMachine survivor = script.cluster.machines.getFirst();
    private final List<SimMachine> lost = script.othersThan(survivor);

    @Test
    void inLeaderlessModeTheyChangeNothingAndKeepTheirData() {
        returnAfterTheRebuild(ConsistencyLevel.QUORUM);
    }

    @Test
    void theirStrongWritesChangeNothing() {
        script.electLeaders();
        returnAfterTheRebuild(ConsistencyLevel.STRONG);
    }

    @Test
    void inSingleLeaderModeTheyChangeNothing() {
        script.operator.setSingleLeaderMode(2);
        script.awaitSettled();
        returnAfterTheRebuild(ConsistencyLevel.STRONG);
    }

    /** The ring still names them as replicas, so anti-entropy repair and hints would otherwise carry their writes to the survivor. */
    @Test
    void whileTheRingStillNamesThemTheyChangeNothing() {
        divergeAndRecover(ConsistencyLevel.QUORUM);
        script.operator.setPaused(true);
        script.await("the survivor has the ring", () -> script.ring().equals(survivor.ring()));

        reconnect();

        assertThat(script.get(survivor, DIVERGED, ConsistencyLevel.LOCAL)).containsExactly("before");
        assertThat(script.get(survivor, OUTSIDE, ConsistencyLevel.LOCAL)).isEmpty();
        assertThat(lost).noneMatch(machine -> core(survivor).peers().isUp(storeId(machine)));
        lost.forEach(this::assertServesNothing);
    }

    private void returnAfterTheRebuild(ConsistencyLevel level) {
        divergeAndRecover(level);
        script.operator.setDesired(5, 3, 2, 2);
        script.await("the replacements have started", () -> script.cluster.machines.size() == 5);
        List<SimMachine> rebuilt = script.cluster.machines.stream()
                .filter(machine -> !lost.contains(machine))
                .toList();
        lost.forEach(machine -> script.cut(machine, rebuilt));
        script.await(
                "the cluster is rebuilt",
                () -> script.operator.settled()
                        && script.ring().members().stream()
                                .allMatch(member -> member.getState() == MemberState.NORMAL));
        assertThat(script.get(survivor, DELETED, level)).containsExactly("before");
        assertThat(script.delete(survivor, DELETED, level)).isInstanceOf(Outcome.Applied.class);
        write(lost.getFirst(), DELETED, "outside, after the delete", level);
        long keys = core(lost.getFirst()).store().report().keys();

        reconnect();
        lost.getLast().kill();
        lost.getLast().boot();
        script.cluster.world.runForMillis(5_000);

        for (SimMachine machine : rebuilt) {
            assertThat(script.get(machine, KEPT, ConsistencyLevel.ALL)).containsExactly("before");
            assertThat(script.get(machine, DIVERGED, ConsistencyLevel.ALL)).containsExactly("before");
            assertThat(script.get(machine, DELETED, ConsistencyLevel.ALL)).isEmpty();
            assertThat(script.get(machine, OUTSIDE, ConsistencyLevel.ALL)).isEmpty();
        }
        lost.forEach(this::assertServesNothing);
        assertThat(core(lost.getFirst()).store().report().keys()).isEqualTo(keys);
        assertThat(script.ring().members()).hasSize(3);
    }

    private void divergeAndRecover(ConsistencyLevel level) {
        for (Key key : List.of(KEPT, DELETED, DIVERGED)) {
            write(survivor, key, "before", level);
            script.awaitStored(survivor, key, true);
        }
        script.cluster.world.runForMillis(2_000);
        script.cut(survivor, lost);
        lost.forEach(machine -> script.operator.setReachable(machine, false));
        write(lost.getFirst(), DIVERGED, "outside", level);
        write(lost.getFirst(), OUTSIDE, "outside", level);
        lost.forEach(machine -> machine.lostData = true); // the nodes rightly report a possible loss
        script.operator.forceRecovery(Set.copyOf(lost));
    }

    /** The operator still cannot reach them, so they learn the ring from their peers. */
    private void reconnect() {
        script.heal();
        script.await(
                "both have learned of their exclusion",
                () -> lost.stream().allMatch(machine -> core(machine).keeper().exclusionReason() != null));
        script.cluster.world.runForMillis(10_000);
    }

    /** Tries both sides' nodes until a leader exists. In single-leader mode only the leader accepts a write. */
    private void write(SimMachine first, Key key, String value, ConsistencyLevel level) {
        List<SimMachine> side = lost.contains(first) ? lost : List.copyOf(script.cluster.machines);
        script.await(
                key + " is written",
                () -> side.stream()
                        .anyMatch(machine -> script.put(machine, key, value, level) instanceof Outcome.Applied));
    }

    private void assertServesNothing(SimMachine machine) {
        for (ConsistencyLevel level : ConsistencyLevel.values()) {
            assertThat(List.of(script.read(machine, KEPT, level), script.put(machine, KEPT, "late", level)))
                    .allSatisfy(outcome -> assertThat(outcome)
                            .isInstanceOfSatisfying(
                                    Outcome.NotApplied.class,
                                    refused -> assertThat(refused.message())
                                            .contains("a forced recovery excluded store")));
        }
    }

    private static String storeId(SimMachine machine) {
        return core(machine).store().identity().storeIdText();
    }

    private static NodeCore core(SimMachine machine) {
        return Objects.requireNonNull(machine.core());
    }
}
