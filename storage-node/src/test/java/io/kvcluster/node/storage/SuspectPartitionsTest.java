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
    private static void markSuspectAndDrop(SimulatedStore node, int partition, boolean[] dropped) {
        node.store.markSuspect(
                partition,
                node.loop(partition),
                () -> node.store.dropPartition(partition, result -> dropped[0] = true));
    }

    @Test
    void droppedPartitionStaysSuspectAfterFailedFsyncAndCrash() throws StoreException {
        SimulatedStore node = SimulatedStore.openReady(disk);
        node.append(1, "acknowledged", "1");
        disk.failForce(SuspectPartitions.NAME);
        boolean[] dropped = {false};
        markSuspectAndDrop(node, 1, dropped);
        node.environment.runUntil(() -> dropped[0]);
        assertThat(node.store.isSuspect(1)).isTrue();
        assertThat(node.keys(1, 10)).isEmpty();

        disk.onProcessExit();
        node = SimulatedStore.openReady(disk);
        assertThat(node.store.isSuspect(1)).isTrue();
        assertThat(node.store.isSuspect(0)).isFalse();
    }

    @Test
    void partitionIsIntactOrSuspectAfterPowerCutAtAnyCall() throws StoreException {
        for (int calls = 0; calls < 60; calls++) {
            disk = new SimulatedDisk(new SplittableRandom(calls));
            SimulatedStore node = SimulatedStore.openReady(disk);
            node.append(1, "acknowledged", "1");
            if (calls % 2 == 0) {
                disk.failForce(SuspectPartitions.NAME);
            }
            disk.cutAfter(calls);
            try {
                markSuspectAndDrop(node, 1, new boolean[1]);
                node.environment.runFor(5_000_000_000L);
            } catch (PowerCut gone) {
                // Expected. The state is checked after the restart.
            }
            disk = disk.afterPowerCut();
            node = SimulatedStore.openReady(disk);
            assertThat(node.store.isSuspect(1) || node.keys(1, 10).size() == 1)
                    .as("after " + calls + " calls")
                    .isTrue();
        }
    }

    @Test
    void clearsSuspectMarksOnlyOnceDurable() throws StoreException {
        SimulatedStore node = SimulatedStore.openReady(disk);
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

        disk.onProcessExit();
        SimulatedStore again = SimulatedStore.openReady(disk);
        assertThat(again.store.report().suspectPartitions()).isZero();
    }

    @Test
    void aRepairedPartitionIsTrustedOnAFullDiskAndSuspectAgainAfterARestart() throws StoreException {
        SimulatedStore node = SimulatedStore.openReady(disk);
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
        disk.onProcessExit();
        disk.capacity(capacity);
        assertThat(SimulatedStore.openReady(disk).store.isSuspect(1)).isTrue();
    }
}
