package io.kvcluster.node.simulation;

import static io.kvcluster.node.simulation.LinkScript.KEY;
import static io.kvcluster.node.simulation.LinkScript.first;
import static io.kvcluster.node.simulation.StrongScript.applied;
import static io.kvcluster.node.simulation.StrongScript.core;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.RequestContexts;
import io.kvcluster.node.command.WatchEvent;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.Sibling;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Replicas drop the bytes of expired values while the watermark is held. */
@Tag("slow")
class ExpiredValuesTest {
    private static final String VALUE = "x".repeat(1_000);
    private static final int TTL_MILLIS = 20_000;
    private static final int UNTIL_EMPTIED_MILLIS = TTL_MILLIS + 5_000;
    private static final int MORE_THAN_FIT = 600;

    @ParameterizedTest
    @EnumSource(names = {"QUORUM", "STRONG"})
    @Tag("tier2")
    @Tag("link")
    void fullDisksRecoverDuringALinkOutage(ConsistencyLevel level) {
        LinkScript link = LinkScript.linked(3, 3, List.of());
        List<Key> keys = IntStream.range(0, MORE_THAN_FIT)
                .mapToObj(i -> Key.of("session/" + i))
                .toList();
        LinkScript.put(link.east, keys.getFirst(), "overwritten during the outage");
        link.deliver();
        link.disconnect();

        fillAndAwaitSpace(link.east, link.east.cluster.machines, keys, level);
        LinkScript.put(link.east, KEY, VALUE);

        link.wan.heal();
        link.awaitConnected();
        link.runForMillis(10_000);
        assertThat(LinkScript.get(link.west, KEY)).containsExactly(VALUE);
        assertThat(link.west.get(first(link.west), keys.getFirst(), ConsistencyLevel.QUORUM))
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"QUORUM", "STRONG"})
    @Tag("lengthy")
    void fullDisksRecoverDuringAnArchiveOutage(ConsistencyLevel level) throws IOException {
        BackupScript backup = new BackupScript(Duration.ofDays(1));
        WatchScript cluster = backup.cluster;
        List<Key> keys = cluster.keys(MORE_THAN_FIT);
        cluster.put(keys.getFirst(), "overwritten during the outage");
        backup.awaitUpload();
        backup.failArchive();

        fillAndAwaitSpace(cluster.script, cluster.replicas, keys, level);
        cluster.put(keys.getLast(), VALUE);

        backup.archive.setAvailable(true);
        cluster.runForMillis(35_000);
        assertThat(backup.restore(backup.awaitUpload())).isEqualTo(Map.of(keys.getLast(), VALUE));
    }

    @Test
    void keepsLiveSiblingsAndTheDigest() {
        WatchScript cluster = new WatchScript();
        SimMachine machine = cluster.replicas.getFirst();
        KeyRecord older = cluster.record("permanent");
        KeyRecord newer = cluster.record("unused");
        Sibling permanent = older.siblings().getFirst();
        Sibling expiring = Sibling.expiring(newer.greatest().orElseThrow(), new byte[100], machine.clock.wallMillis());
        KeyRecord both = new KeyRecord(newer.ownership(), List.of(expiring, permanent), newer.context());
        cluster.store(cluster.key, both, cluster.replicas);

        cluster.runForMillis(5_000);

        KeyRecord stored = cluster.replica(machine).record(cluster.key);
        assertThat(stored.digest()).isEqualTo(both.digest());
        assertThat(stored.siblings())
                .containsExactly(new Sibling(expiring.dot(), new byte[0], true, expiring.expiryMillis()), permanent);
    }

    @ParameterizedTest
    @EnumSource(names = {"ALL", "STRONG"})
    @Tag("tier2")
    void staysAbsentAfterAFullCopyArrivesAndAllClocksStepBack(ConsistencyLevel level) {
        WatchScript cluster = new WatchScript();
        ReplicaProbe replica = cluster.replica(cluster.replicas.getFirst());
        cluster.putWithTtl(cluster.key, VALUE, TTL_MILLIS, level);
        cluster.runForMillis(3_000);
        KeyRecord full = replica.record(cluster.key);
        assertThat(full.valueBytes()).isEqualTo(VALUE.length());
        cluster.runForMillis(UNTIL_EMPTIED_MILLIS);

        cluster.store(cluster.key, full, cluster.replicas);
        cluster.script.cluster.machines.forEach(machine -> machine.clock.offsetMillis(-3_600_000));
        LinkScript.restart(cluster.script);

        assertThat(replica.record(cluster.key).valueBytes()).isZero();
        assertThat(replica.record(cluster.key).digest()).isEqualTo(full.digest());
        assertThat(cluster.script.get(cluster.observer, cluster.key, level)).isEmpty();
    }

    @Test
    void replicasCollectAValueAtTheSameWatermarkWhetherEmptiedOrNot() {
        WatchScript cluster = new WatchScript();
        SimMachine early = cluster.replicas.getFirst();
        cluster.putWithTtl(cluster.key, VALUE, TTL_MILLIS, ConsistencyLevel.ALL);
        KeyRecord full = cluster.replica(early).record(cluster.key);
        Sibling emptied = Sibling.emptied(full.meta().siblings().getFirst());
        cluster.store(cluster.key, new KeyRecord(full.ownership(), List.of(emptied), full.context()), List.of(early));
        assertThat(cluster.replica(early).record(cluster.key).valueBytes()).isZero();

        cluster.raiseWatermark();
        cluster.runForMillis(2_000);

        for (SimMachine machine : cluster.replicas) {
            assertThat(cluster.script.repairedUpToMillis(machine, WatchScript.PARTITION))
                    .isLessThan(emptied.expiryMillis());
            assertThat(cluster.replica(machine).record(cluster.key).digest()).isEqualTo(full.digest());
        }
        cluster.runForMillis(TTL_MILLIS);
        cluster.collect(cluster.key);
    }

    @Test
    void anIsolatedNodeWithAFastClockKeepsItsValues() {
        WatchScript cluster = new WatchScript();
        SimMachine fast = cluster.replicas.getFirst();
        cluster.putWithTtl(cluster.key, VALUE, 600_000, ConsistencyLevel.ALL);
        cluster.script.cut(fast, cluster.script.othersThan(fast));
        cluster.runForMillis(6_000); // until then, samples of the other clocks correct a jump

        fast.clock.offsetMillis(3_600_000);
        cluster.runForMillis(15_000);
        cluster.script.heal();
        cluster.runForMillis(5_000);

        assertThat(cluster.replica(fast).record(cluster.key).valueBytes()).isEqualTo(VALUE.length());
    }

    @Test
    void watchesReportOnlyTheExpiry() {
        WatchScript cluster = new WatchScript();
        long version = cluster.putWithTtl(cluster.key, VALUE, TTL_MILLIS, ConsistencyLevel.ALL);
        String token = cluster.token(WatchScript.PREFIX);
        WatchProbe open = cluster.follow(WatchScript.PREFIX);
        cluster.runForMillis(UNTIL_EMPTIED_MILLIS);
        assertThat(cluster.replica(cluster.replicas.getFirst())
                        .record(cluster.key)
                        .valueBytes())
                .isZero();

        WatchProbe resumed = cluster.resume(WatchScript.PREFIX, token);
        resumed.awaitSynced();

        for (WatchProbe watch : List.of(open, resumed)) {
            assertThat(watch.values()).isEmpty();
            assertThat(watch.events(WatchEvent.Delete.class))
                    .containsExactly(new WatchEvent.Delete(cluster.key, version));
        }
    }

    @Test
    @Tag("lengthy")
    void aFullDiskWithManySegmentsRecovers() {
        LinkScript link = LinkScript.linked(1, 1, List.of());
        link.disconnect();
        SimMachine machine = first(link.east);
        machine.disk.capacity(4 * SimCluster.DISK_BYTES);
        long expiryMillis = machine.clock.wallMillis() + 200_000;
        for (int i = 0; i < 20_000; i++) {
            applied(link.east.outcome(
                    machine,
                    new Command.Put(
                            Key.of("session/" + i * 7_919 % 20_000),
                            new byte[200],
                            new byte[0],
                            1,
                            expiryMillis,
                            RequestContexts.of(ConsistencyLevel.QUORUM, machine.clock.nanos() + 2_000_000_000L))));
        }
        machine.limitFreeSpace(2 << 20);
        for (long free = machine.disk.freeBytes(); !isFull(machine); free -= SimCluster.SEGMENT_BYTES) {
            machine.limitFreeSpace(free);
            link.runForMillis(1_000);
        }
        assertThat(machine.clock.wallMillis()).isLessThan(expiryMillis);
        long freeWhenFull = machine.disk.freeBytes();

        link.runForMillis(expiryMillis - machine.clock.wallMillis());

        link.east.await("space is reclaimed", () -> machine.disk.freeBytes() > freeWhenFull + (2 << 20));
    }

    private static void fillAndAwaitSpace(
            MoveScript script, List<SimMachine> machines, List<Key> keys, ConsistencyLevel level) {
        machines.forEach(machine -> machine.limitFreeSpace(10 * SimCluster.SEGMENT_BYTES));
        script.cluster.world.runForMillis(1_500); // nodes check their free space once per second
        SimMachine coordinator = machines.getFirst();
        int refusedInARow = 0;
        for (int i = 0; refusedInARow < 5; i++) {
            Command put = new Command.Put(
                    keys.get(i),
                    VALUE.getBytes(StandardCharsets.UTF_8),
                    new byte[0],
                    TTL_MILLIS,
                    RequestContexts.of(level, coordinator.clock.nanos() + 2_000_000_000L));
            refusedInARow = script.outcome(coordinator, put) instanceof Outcome.Applied ? 0 : refusedInARow + 1;
            script.cluster.world.runForMillis(refusedInARow == 0 ? 10 : 500); // compaction may still find space
        }
        assertThat(machines).anyMatch(ExpiredValuesTest::isFull);

        script.cluster.world.runForMillis(UNTIL_EMPTIED_MILLIS);
        script.await("no disk is full", () -> machines.stream().noneMatch(ExpiredValuesTest::isFull));
        script.cluster.world.runForMillis(1_000);
    }

    private static boolean isFull(SimMachine machine) {
        return core(machine).store().report().log().diskFull();
    }
}
