package io.kvcluster.node.simulation;

import static io.kvcluster.node.simulation.LinkScript.KEY;
import static io.kvcluster.node.simulation.LinkScript.first;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.rpc.ClientRing;
import io.kvcluster.proto.admin.SiblingCount;
import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.ring.change.RingChange;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The count of the keys that LastWriterWins would damage. Anti-entropy repair runs only on request. */
@Tag("slow")
class SiblingCensusTest {
    private static final long MILLIS = 1_000_000;

    private final MoveScript script = LinkScript.start(NodeSetup.DEFAULT, 3);

    @BeforeEach
    void keepSiblings() {
        install(table -> table.getDefaultsBuilder().setConflictResolution("Siblings"));
        script.await("all use the policy", () -> script.allNodesUse(script.ring()));
    }

    @Test
    void countsOlderValuesButNoOlderDeletesAndFollowsLaterWrites() {
        Key deleted = Key.of("deleted");
        script.delete(first(script), deleted, ConsistencyLevel.ALL);
        put(deleted, "newer than the delete");
        put(KEY, "apples");

        assertThat(count(false)).isZero();
        assertThat(ClientRing.of(script.ring().table(), true, true, true).hasSiblingCheck())
                .isFalse();

        put(KEY, "pears");

        script.await("the sibling is counted", () -> highestCount() == 1);
    }

    @Test
    void theFinalCountFindsSiblingsThatNoReplicaHadBothOf() {
        List<SimMachine> machines = script.cluster.machines;
        script.cluster.world.runForMillis(10_000);
        machines.forEach(machine -> script.cut(machine, script.othersThan(machine)));
        StrongScript.applied(script.put(machines.getFirst(), KEY, "apples", ConsistencyLevel.ONE));
        StrongScript.applied(script.put(machines.getLast(), KEY, "pears", ConsistencyLevel.ONE));

        assertThat(count(false)).as("on the single replicas").isZero();

        check(true);
        script.cluster.world.runForMillis(10_000);

        assertThat(counts()).as("without a repair").noneMatch(this::isCurrent);

        script.heal();

        assertThat(awaitCounts()).isEqualTo(1);
    }

    @Test
    void theFinalCountWaitsForAWriteInFlight() {
        put(KEY, "apples");
        script.cluster.machines.forEach(machine -> machine.timed.forceNanos(3_000 * MILLIS));
        AtomicReference<Outcome> outcome = script.putAsync(first(script), KEY, "pears", ConsistencyLevel.QUORUM);
        script.cluster.world.runForMillis(50);
        script.cluster.machines.forEach(machine -> machine.timed.forceNanos(MILLIS));

        assertThat(count(true)).isEqualTo(1);
        StrongScript.applied(outcome.get());
        assertThat(script.put(first(script), KEY, "late", ConsistencyLevel.QUORUM))
                .isInstanceOfSatisfying(
                        Outcome.NotApplied.class,
                        refused -> assertThat(refused.message()).contains("checking for siblings"));
    }

    private void put(Key key, String value) {
        StrongScript.applied(script.put(first(script), key, value, ConsistencyLevel.ALL));
    }

    private long count(boolean pausing) {
        check(pausing);
        return awaitCounts();
    }

    private void check(boolean pausing) {
        install(table -> table.setReadOnly(pausing)
                .getSiblingCheckBuilder()
                .setId("00112233aabbccdd")
                .setPausing(pausing));
    }

    private void install(Consumer<RingTable.Builder> edit) {
        script.operator.install("edits the ring", RingChange.next(script.ring(), edit));
    }

    private long awaitCounts() {
        script.await("every member has counted", () -> counts().stream().allMatch(this::isCurrent));
        return highestCount();
    }

    private boolean isCurrent(SiblingCount count) {
        return count.getRingEpoch() == script.ring().epoch();
    }

    private long highestCount() {
        return counts().stream()
                .mapToLong(count -> count.getKeysMap().values().stream()
                        .mapToLong(Long::longValue)
                        .sum())
                .max()
                .orElseThrow();
    }

    private List<SiblingCount> counts() {
        return script.cluster.machines.stream()
                .map(machine ->
                        Objects.requireNonNull(machine.core()).siblings().latest())
                .toList();
    }
}
