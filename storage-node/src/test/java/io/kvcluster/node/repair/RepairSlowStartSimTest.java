package io.kvcluster.node.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.repair.RepairCluster.Machine;
import io.kvcluster.node.storage.hints.HintBounds;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member that warms up receives its missed writes gradually, unless a repair is urgent. */
@Tag("slow")
@Tag("tier2")
class RepairSlowStartSimTest {
    private static final int MISSED = 4_000;

    /** Enough for all missed writes at full speed, as {@link #aWarmMemberCatchesUpAtFullSpeed} shows. */
    private static final int SHORTLY_MILLIS = 3_000;

    private final RepairCluster cluster = new RepairCluster(1, 3);
    private final Machine away = cluster.machine(2);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void catchesUpGraduallyWhileItWarmsUp(boolean hints) {
        missWrites(hints);
        restart(true);
        assertThat(keys()).isBetween(1L, MISSED - 1L);
        assertThat(away.core().repair().hasCaughtUp()).isFalse();

        cluster.world.runUntil(
                "the member has caught up", 30_000, () -> away.core().repair().hasCaughtUp());
        assertThat(keys()).isEqualTo(MISSED);
    }

    @Test
    void theEndOfTheWarmUpReleasesNoBurst() {
        missWrites(true);
        away.warmingUp = true;
        away.boot();
        cluster.world.runForMillis(SHORTLY_MILLIS / 2);
        away.warmingUp = false;
        cluster.world.runForMillis(SHORTLY_MILLIS / 2);
        assertThat(keys()).isLessThan(MISSED * 3L / 4);
        cluster.runUntilReplicasEqual(30_000);
    }

    @Test
    void aWarmMemberCatchesUpAtFullSpeed() {
        missWrites(false);
        restart(false);
        assertThat(keys()).isEqualTo(MISSED);
    }

    @Test
    void aRequestedRepairIsNotPaced() {
        missWrites(false);
        away.warmingUp = true;
        away.boot();
        cluster.machine(0).core().repair().repairNow(_ -> true, false);
        cluster.world.runForMillis(SHORTLY_MILLIS);
        assertThat(keys()).isEqualTo(MISSED);
    }

    @Test
    void aStateTransferIsNotPaced() {
        missWrites(false);
        away.warmingUp = true;
        away.boot();
        cluster.world.runForMillis(200);
        IntStream.range(0, RepairCluster.PARTITIONS)
                .forEach(partition -> away.core()
                        .repair()
                        .requestStateTransfer(partition, cluster.machine(0).storeId()));
        cluster.world.runForMillis(SHORTLY_MILLIS - 200);
        assertThat(keys()).isEqualTo(MISSED);
    }

    @Test
    void aSuspectReplicaIsNotPaced() {
        cluster.hints = new HintBounds(1, 1, 1, 1);
        cluster.start().load(cluster.machine(0), "before-", 0, 200, 1_024);
        cluster.runUntilReplicasEqual(20_000);
        away.kill();
        cluster.damage(away);
        cluster.load(cluster.machine(0), "missed-", 0, MISSED, 16);
        restart(true);
        assertThat(keys()).isEqualTo(200 + MISSED);
    }

    private void missWrites(boolean hints) {
        cluster.hints = hints ? HintBounds.DEFAULT : new HintBounds(1, 1, 1, 1);
        cluster.start();
        away.kill();
        cluster.load(cluster.machine(0), "missed-", 0, MISSED, 16);
        cluster.world.runForMillis(3_000);
    }

    private void restart(boolean warmingUp) {
        away.warmingUp = warmingUp;
        away.boot();
        cluster.world.runForMillis(SHORTLY_MILLIS);
    }

    private long keys() {
        List<List<PartitionReport>> reports = new ArrayList<>();
        away.core().repair().describe(reports::add);
        cluster.world.runUntil("the member reports", 100, () -> !reports.isEmpty());
        return reports.getFirst().stream().mapToLong(PartitionReport::keys).sum();
    }
}
