package io.kvcluster.node.simulation;

import static io.kvcluster.node.command.ConsistencyLevel.QUORUM;
import static io.kvcluster.node.command.ConsistencyLevel.STRONG;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.backup.BackupEvents;
import io.kvcluster.node.backup.PointSearch;
import io.kvcluster.node.backup.RecoveryPoint;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.seams.MemoryArchive;
import io.kvcluster.node.version.Hlc;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.assertj.core.api.ListAssert;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules of ADR 65. One client writes in turn, so every restore must have a prefix of its writes. */
@Tag("backup")
class CutRulesTest {
    static final String ORDER = "order";
    private static final long MILLIS = 1_000_000;
    private static final long STEP_NANOS = 100_000;
    private static final long INTERVAL_MILLIS = 100;

    private final MemoryArchive archive = new MemoryArchive();
    private final List<CutCheck.Write> writes = new ArrayList<>();
    private MoveScript script;

    private void start(int machines) {
        script = new MoveScript(
                machines,
                3,
                2,
                2,
                NodeSetup.DEFAULT.with(
                        BackupScript.target(archive, Duration.ofDays(1), Duration.ofDays(1), new BackupEvents() {})));
        script.cluster.world.runForMillis(3_000);
    }

    @Test
    void aRestoreHasTheLastStateOfEachHotKeyBeforeItsTime() {
        start(5);
        for (SimMachine machine : script.cluster.machines) {
            machine.kill();
            machine.boot();
            script.cluster.world.runForMillis(1_023);
        }
        script.cluster.world.runForMillis(3_000);
        List<Key> keys = IntStream.range(0, 4).mapToObj(script::keyOf).toList();
        runFor(1_500, () -> keys.forEach(key -> put(script.cluster.machines.getFirst(), key, QUORUM)));

        assertCuts().hasSizeGreaterThan(12);
    }

    @Test
    void aValueThatIsDeletedAtOnceIsArchived() throws IOException {
        start(3);
        SimMachine machine = script.cluster.machines.getFirst();
        List<Key> keys = List.of(script.keyOf(0), script.keyOf(1));
        for (int i = 0; i < 10; i++) {
            for (int k = 0; k < keys.size(); k++) {
                ConsistencyLevel level = k == 0 ? QUORUM : STRONG;
                put(machine, keys.get(k), level);
                StrongScript.applied(script.delete(machine, keys.get(k), level));
            }
            script.cluster.world.runForMillis(i == 0 ? 3_000 : 0);
        }
        script.cluster.world.runForMillis(3_000);

        List<Long> archived = new ArrayList<>();
        for (RecoveryPoint point : pointsAt(Hlc.millis(writes.getLast().version()) + 1_000)) {
            BackupScript.read(archive, point, (_, record) -> archived.add(record.greatestHlc()));
        }
        assertThat(archived)
                .as(ORDER)
                .containsAll(
                        writes.stream().skip(2).map(CutCheck.Write::version).toList());
    }

    @Test
    void aWriteWaitsForReplicasThatShareNoneWithIt() {
        start(6);
        int[] pair = partitionsWithFewestCommonReplicas();
        List<SimMachine> late = script.machines(script.ring().replicas(pair[1]));
        List<SimMachine> early = script.cluster.machines.stream()
                .filter(each -> !late.subList(0, 2).contains(each))
                .toList();
        delay(early, late.subList(0, 2), 30);
        SimMachine first = script.machines(script.ring().replicas(pair[0])).stream()
                .filter(early::contains)
                .findFirst()
                .orElseThrow();

        alternate(first, script.keyOf(pair[0]), late.getFirst(), script.keyOf(pair[1]), QUORUM);

        assertCuts().hasSizeGreaterThan(20);
    }

    @Test
    void aWriteWaitsForALeaderThatHearsLate() {
        SimMachine leader = startWithLeader();
        List<SimMachine> others = script.othersThan(leader);
        delay(others, List.of(leader), 20);

        alternate(others.getFirst(), script.keyOf(1), leader, script.keyOf(0), STRONG);

        assertCuts().hasSizeGreaterThan(20);
    }

    @Test
    void aTimeForWhichAWriteCouldNotWaitIsNoCut() {
        SimMachine leader = startWithLeader();
        List<SimMachine> others = script.othersThan(leader);
        script.cut(others.getFirst(), List.of(leader));
        delay(others, List.of(leader), 30);
        script.cluster.world.runForMillis(3_000);

        alternate(others.getFirst(), script.keyOf(1), leader, script.keyOf(0), STRONG);

        assertCuts();
        assertThat(writes.stream()
                        .filter(write -> write.key().equals(script.keyOf(1).toString())))
                .allMatch(write -> write.completed() - write.invoked() < 30 * MILLIS);
    }

    @Test
    void cutsContinueWhileAMemberIsDown() {
        start(5);
        script.cluster.machines.getLast().takeOffline();
        script.cluster.world.runForMillis(5_000);
        SimMachine machine = script.cluster.machines.getFirst();

        alternate(machine, script.keyOf(0), machine, script.keyOf(1), QUORUM);

        assertCuts().hasSizeGreaterThan(35);
    }

    @Test
    void aPartitionWithoutAMajorityBlocksNoWriteOfAnother() {
        start(6);
        int[] pair = partitionsWithFewestCommonReplicas();
        List<SimMachine> serving = script.machines(script.ring().replicas(pair[0]));
        script.machines(script.ring().replicas(pair[1])).stream()
                .filter(each -> !serving.contains(each))
                .limit(2)
                .forEach(SimMachine::pause);

        runFor(4_000, () -> put(serving.getFirst(), script.keyOf(pair[0]), QUORUM));

        assertThat(writes).allMatch(write -> write.completed() - write.invoked() < 100 * MILLIS);
        script.cluster.machines.forEach(SimMachine::resume);
        assertCuts();
    }

    private SimMachine startWithLeader() {
        start(3);
        put(script.cluster.machines.getFirst(), script.keyOf(0), STRONG);
        script.cluster.world.runForMillis(5_000);
        writes.clear();
        return script.leader(0);
    }

    private int[] partitionsWithFewestCommonReplicas() {
        int[] best = {0, 0};
        long fewest = Long.MAX_VALUE;
        for (int one = 0; one < script.ring().partitions(); one++) {
            for (int other = 0; other < one; other++) {
                long common = script.ring().replicas(one).stream()
                        .filter(script.ring().replicas(other)::contains)
                        .count();
                if (common < fewest) {
                    fewest = common;
                    best = new int[] {one, other};
                }
            }
        }
        assertThat(fewest).isLessThan(2);
        return best;
    }

    /** The late machines have slow clocks, and hear of the others' time only after a delay. */
    private void delay(List<SimMachine> early, List<SimMachine> late, long millis) {
        for (SimMachine to : late) {
            to.clock.offsetMillis(to.clock.offsetMillis() - 300);
            early.forEach(from -> script.cluster.network.roundTrip(from.name, to.name, 2 * millis * MILLIS));
        }
        script.cluster.world.runForMillis(3_000);
    }

    private void alternate(SimMachine one, Key first, SimMachine other, Key second, ConsistencyLevel level) {
        runFor(4_000, () -> {
            put(one, first, QUORUM);
            put(other, second, level);
        });
    }

    private void runFor(long millis, Runnable step) {
        long until = script.cluster.world.nanos() + millis * MILLIS;
        while (script.cluster.world.nanos() < until) {
            step.run();
        }
    }

    private void put(SimMachine machine, Key key, ConsistencyLevel level) {
        long invoked = script.cluster.world.nanos();
        AtomicReference<Outcome> response = script.putAsync(machine, key, "v" + writes.size(), level);
        while (response.get() == null) {
            script.cluster.world.runFor(STEP_NANOS);
        }
        Outcome outcome = response.get();
        StrongScript.applied(outcome);
        writes.add(new CutCheck.Write(
                new String(key.bytes(), StandardCharsets.UTF_8),
                ((Outcome.Applied) outcome).version(),
                invoked,
                script.cluster.world.nanos() - 1));
    }

    private Collection<RecoveryPoint> pointsAt(long millis) {
        try {
            long rpo = BackupScript.RPO.toMillis();
            return new PointSearch(archive, SimOperator.CLUSTER_ID)
                    .restorableUntil(millis, millis - rpo, rpo)
                    .values();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Checks a restore to each interval of the writes, and returns the distinct times of those restores. */
    private ListAssert<Long> assertCuts() {
        script.cluster.world.runForMillis(3_000);
        List<Long> times = new ArrayList<>();
        LongStream.iterate(
                        Hlc.millis(writes.getFirst().version()),
                        millis -> millis < Hlc.millis(writes.getLast().version()),
                        millis -> millis + INTERVAL_MILLIS)
                .mapToObj(this::pointsAt)
                .filter(points -> points.size() == script.ring().partitions())
                .forEach(points -> {
                    assertThat(CutCheck.violation(archive, points, writes, Set.of()))
                            .as(ORDER)
                            .isEmpty();
                    times.add(points.iterator().next().endMillis());
                });
        return assertThat(times.stream().distinct().toList());
    }
}
