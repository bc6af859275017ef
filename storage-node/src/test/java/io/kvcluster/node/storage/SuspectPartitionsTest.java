package io.kvcluster.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.seams.PowerCut;
import io.kvcluster.node.seams.SimulatedDisk;
import io.kvcluster.node.storage.log.StoreException;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Actions that depend on setting or clearing a partition's suspect mark wait until the change is durable. */
class SuspectPartitionsTest {
    private SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(3));

    /**
     * Marks the partition suspect and then drops it. A replica does this before it is copied again if it fell behind
     * the other replicas' watermark while it was down.
     */
    private static void empty(SimulatedStore node, int partition, boolean[] dropped) {
        node.store.markSuspect(
                partition,
                node.loop(partition),
                () -> node.store.dropPartition(partition, result -> dropped[0] = true));
    }

    @Test
    void aDiskThatRefusesTheFileOnceAndACrashLeaveNoEmptyPartitionThatIsTrusted() throws StoreException {
        SimulatedStore node = SimulatedStore.ready(disk);
        node.append(1, "acknowledged", "1");
        disk.failForce(SuspectPartitions.NAME);
        boolean[] dropped = {false};
        empty(node, 1, dropped);
        node.environment.runUntil(() -> dropped[0]);
        assertThat(node.store.isSuspect(1)).isTrue();
        assertThat(node.keys(1, 10)).isEmpty();

        disk.processEnded();
        node = SimulatedStore.ready(disk);
        assertThat(node.store.isSuspect(1)).isTrue();
        assertThat(node.store.isSuspect(0)).isFalse();
    }

    @Test
    void aPowerCutAtAnyCallFindsThePartitionWholeOrSuspect() throws StoreException {
        for (int calls = 0; calls < 60; calls++) {
            disk = new SimulatedDisk(new SplittableRandom(calls));
            SimulatedStore node = SimulatedStore.ready(disk);
            node.append(1, "acknowledged", "1");
            if (calls % 2 == 0) {
                disk.failForce(SuspectPartitions.NAME);
            }
            disk.cutAfter(calls);
            try {
                empty(node, 1, new boolean[1]);
                node.environment.runFor(5_000_000_000L);
            } catch (PowerCut gone) {
                // Expected. The state is checked after the restart.
            }
            disk = disk.afterPowerCut();
            node = SimulatedStore.ready(disk);
            assertThat(node.store.isSuspect(1) || node.keys(1, 10).size() == 1)
                    .as("after " + calls + " calls")
                    .isTrue();
        }
    }

    @Test
    void aPartitionIsTrustedOnlyWhenTheDiskSaysSoAndSeveralEndTogether() throws StoreException {
        SimulatedStore node = SimulatedStore.ready(disk);
        boolean[] told = {false};
        node.store.markSuspect(1, node.loop(1), () -> {});
        node.store.markSuspect(2, node.loop(2), () -> told[0] = true);
        node.environment.runUntil(() -> told[0]);

        disk.failForce(SuspectPartitions.NAME);
        int[] trusted = {0};
        for (int partition = 1; partition <= 2; partition++) {
            int one = partition;
            node.store.clearSuspect(one, node.loop(one), () -> {
                assertThat(node.store.isSuspect(one)).isFalse();
                trusted[0]++;
            });
        }
        node.environment.runFor(500_000_000L);
        assertThat(trusted[0]).isZero();
        assertThat(node.store.isSuspect(1)).isTrue();
        node.environment.runUntil(() -> trusted[0] == 2);

        disk.processEnded();
        SimulatedStore again = SimulatedStore.ready(disk);
        assertThat(again.store.report().suspectPartitions()).isZero();
    }

    @Test
    void aRepairedPartitionIsTrustedOnAFullDiskAndSuspectAgainAfterARestart() throws StoreException {
        SimulatedStore node = SimulatedStore.ready(disk);
        boolean[] distrusted = {false};
        node.store.markSuspect(1, node.loop(1), () -> distrusted[0] = true);
        node.environment.runUntil(() -> distrusted[0]);
        long capacity = disk.totalBytes();
        disk.capacity(capacity - disk.freeBytes());

        boolean[] durable = {false};
        node.store.clearSuspect(1, node.loop(1), () -> durable[0] = true);
        node.environment.runFor(500_000_000L);

        assertThat(node.store.isSuspect(1)).isFalse();
        assertThat(durable[0]).isFalse();
        disk.processEnded();
        disk.capacity(capacity);
        assertThat(SimulatedStore.ready(disk).store.isSuspect(1)).isTrue();
    }
}
