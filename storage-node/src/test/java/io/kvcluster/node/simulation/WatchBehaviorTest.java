package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.WatchEvent;
import io.kvcluster.node.feed.FeedReport;
import io.kvcluster.node.feed.FeedSettings;
import io.kvcluster.node.replica.RepairableReplica;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Lists, slow clients, stalls, restarts and the release of resources, on a simulated cluster. */
class WatchBehaviorTest {
    private static final int STALL_MILLIS =
            (int) FeedSettings.DEFAULT.stallAfter().toMillis();

    // --- lists

    @Test
    void aListSendsEachKeyOnceAndNoTombstones() {
        WatchScript cluster = new WatchScript(WatchScript.SMALL);
        List<Key> live = new ArrayList<>();
        cluster.put(Key.of("watched"), "below the prefix");
        cluster.put(Key.of("watched0"), "above the prefix");
        cluster.putWithTtl(Key.of("watched/expired"), "value", 1, ConsistencyLevel.ALL);
        for (int i = 0; i < 40; i++) {
            Key key = Key.of("watched/" + i);
            cluster.put(cluster.observer, key, "value", i % 2 == 0 ? ConsistencyLevel.ALL : ConsistencyLevel.STRONG);
            if (i % 3 == 0) {
                cluster.delete(key);
            } else {
                live.add(key);
            }
        }
        cluster.runForMillis(500);

        WatchProbe watch = cluster.list(WatchScript.PREFIX);
        assertThat(watch.awaitSynced()).containsOnlyKeys(live);
        cluster.runForMillis(3_000);

        assertThat(watch.events(WatchEvent.Put.class))
                .extracting(WatchEvent.Put::key)
                .containsExactlyInAnyOrderElementsOf(live);
        assertThat(watch.events(WatchEvent.Delete.class)).isEmpty();
        assertThat(watch.events(WatchEvent.Reset.class)).hasSize(1);
    }

    @Test
    void aKeyThatIsDeletedAfterAnInterruptedListLeavesTheCache() {
        WatchScript cluster = new WatchScript();
        Key unreadable = cluster.keys(2).getLast();
        SimMachine reporter = cluster.replicas.get(1);
        cluster.put(cluster.key, "listed");
        cluster.store(unreadable, cluster.record("late"), List.of(reporter));
        cluster.script.cut(cluster.observer, List.of(cluster.replicas.get(2)));
        cluster.runForMillis(2_000);
        WatchProbe watch = cluster.list(WatchScript.PREFIX);
        watch.pause();
        cluster.runForMillis(500);

        // One of the two pages cannot be delivered, which leaves the scan without a quorum.
        cluster.script.cut(cluster.observer, List.of(reporter));
        watch.readOneChange();
        assertThat(watch.cache()).containsOnlyKeys(cluster.key);
        watch.unpause();
        cluster.delete(cluster.key);
        cluster.runForMillis(3_000);
        cluster.script.heal();

        assertThat(watch.awaitSynced()).doesNotContainKey(cluster.key);
    }

    @Test
    void aListWhoseReadsAllFailStallsInsteadOfStartingOverRepeatedly() {
        WatchScript cluster = new WatchScript();
        cluster.put(cluster.key, "value");
        cluster.replicas.forEach(cluster::separate);
        cluster.runForMillis(2_000);

        WatchProbe watch = cluster.list(WatchScript.PREFIX);
        cluster.runForMillis(STALL_MILLIS + 5_000);

        assertThat(watch.events(WatchEvent.Reset.class)).hasSize(1);
        assertThat(watch.error()).isNotNull().returns(Reason.NOT_ENOUGH_REPLICAS, Outcome.NotApplied::reason);
    }

    /** The repeated page ends earlier than its first attempt, so a key that was already sent is on the following page. */
    @Test
    void aKeyThatIsDeletedWhileAPageIsRepeatedLeavesTheCache() {
        WatchScript cluster = new WatchScript(WatchScript.settings(1 << 20, FeedSettings.DEFAULT.memoryBytes(), 500));
        List<Key> keys = cluster.keys(5);
        Key sent = keys.get(3);
        SimMachine reporter = cluster.replicas.get(1);
        cluster.put(sent, "listed");
        cluster.store(keys.get(4), cluster.record("late"), List.of(reporter));
        WatchProbe watch = cluster.list(WatchScript.PREFIX);
        watch.pause();
        cluster.runForMillis(500);
        cluster.script.cut(cluster.observer, List.of(reporter));
        watch.readOneChange();
        assertThat(watch.cache()).containsOnlyKeys(sent);

        keys.subList(0, 3).forEach(earlier -> cluster.put(earlier, "fills the first page"));
        cluster.delete(sent);
        watch.unpause();

        assertThat(watch.awaitSynced()).doesNotContainKey(sent);
    }

    // --- stalls and slow clients

    @Test
    void aWatchOnAnIsolatedNodeEndsWithARetryableError() {
        WatchScript cluster = new WatchScript();
        WatchProbe watch = cluster.follow(WatchScript.PREFIX);

        cluster.script.cut(cluster.observer, cluster.replicas);
        cluster.runForMillis(STALL_MILLIS - 2_000);
        assertThat(watch.error()).isNull();
        cluster.runForMillis(4_000);

        assertThat(watch.error())
                .isNotNull()
                .returns(Reason.NOT_ENOUGH_REPLICAS, Outcome.NotApplied::reason)
                .returns(true, Outcome.NotApplied::retryable);
        assertThat(cluster.report(cluster.observer))
                .returns(1L, FeedReport::stalls)
                .returns(0, FeedReport::watches);
    }

    @Test
    void oneFailedReplicaIsNoStall() {
        WatchScript cluster = new WatchScript();
        WatchProbe watch = cluster.follow(WatchScript.PREFIX);

        cluster.replicas.getLast().takeOffline();
        cluster.runForMillis(2 * STALL_MILLIS);
        cluster.put(cluster.observer, cluster.key, "value", ConsistencyLevel.QUORUM);
        cluster.runForMillis(100);

        assertThat(watch.error()).isNull();
        assertThat(watch.values()).containsExactly("value");
    }

    @Test
    void aPausedClientCausesNoReadsAndNoStallAndCatchesUpByAScan() {
        WatchScript cluster = new WatchScript(WatchScript.SMALL);
        List<Key> keys = cluster.keys(10);
        cluster.put(keys.getLast(), "deleted later");
        WatchProbe watch = cluster.list(WatchScript.PREFIX);
        watch.awaitSynced();
        long scans = cluster.report(cluster.observer).scans();
        AtomicInteger reads = cluster.countFeedReads();

        watch.pause();
        keys.forEach(key -> cluster.put(key, "new"));
        cluster.delete(keys.getLast());
        cluster.overflowJournals(cluster.record("filler"), cluster.replicas);
        cluster.runForMillis(STALL_MILLIS + 5_000);
        assertThat(reads).hasValue(0);
        assertThat(watch.error()).isNull();
        watch.unpause();
        cluster.runForMillis(5_000);

        assertThat(watch.cache())
                .containsOnlyKeys(keys.subList(0, 9))
                .allSatisfy((_, value) -> assertThat(value).isEqualTo("new"));
        assertThat(reads).hasValueGreaterThanOrEqualTo(keys.size());
        assertThat(cluster.report(cluster.observer).scans()).isGreaterThan(scans);
        assertThat(watch.events(WatchEvent.Reset.class)).hasSize(1);
        assertThat(watch.error()).isNull();
    }

    /** The poll that waits during the slow read is replaced afterwards. Its successor must wait for a change in its turn. */
    @Test
    void aSlowReadDoesNotDelayTheNextChange() {
        WatchScript cluster = new WatchScript();
        WatchProbe watch = cluster.follow(WatchScript.PREFIX);
        watch.pause();
        cluster.put(cluster.key, "slow");
        cluster.runForMillis(200);
        watch.unpause();
        cluster.runForMillis(20);

        cluster.put(cluster.key, "next");
        cluster.runForMillis(20);

        assertThat(watch.values()).containsExactly("slow", "next");
    }

    // --- restarts

    /** Repair coverage cannot advance without the third replica, so the floor never reaches that watermark. */
    @Test
    void aRestartedReplicaWithAHigherWatermarkCatchesUpWhileAnotherIsDown() {
        WatchScript cluster = new WatchScript();
        KeyRange range = KeyRange.of(cluster.key);
        String token = cluster.token(range);
        long version = cluster.put(cluster.key, "value");
        cluster.replicas.getLast().takeOffline();
        SimMachine restarted = cluster.replicas.getFirst();

        restarted.kill();
        restarted.boot();
        cluster.runForMillis(3_000);
        RepairableReplica reopened = StrongScript.core(restarted)
                .replicas()
                .get(WatchScript.PARTITION)
                .repair();
        reopened.loop().post(() -> reopened.raiseRepairedUpTo(version, () -> {}));
        cluster.runForMillis(100);

        assertThat(cluster.resume(range, token).awaitSynced()).containsEntry(cluster.key, "value");
    }

    /** The watch has not delivered the old keys, so only the witness can keep them from being sent. */
    @Test
    void theRestartOfOneReplicaRepeatsNoKeys() {
        WatchScript cluster = new WatchScript();
        cluster.keys(30).forEach(key -> cluster.put(key, "old"));
        WatchProbe watch = cluster.follow(WatchScript.PREFIX);
        long scans = cluster.report(cluster.observer).scans();
        SimMachine restarted = cluster.replicas.getLast();

        cluster.replica(restarted).restart();
        cluster.runForMillis(3_000);
        cluster.store(cluster.key, cluster.record("only on the restarted replica"), List.of(restarted));
        cluster.runForMillis(1_000);

        assertThat(cluster.report(cluster.observer).scans()).isGreaterThan(scans);
        assertThat(watch.values()).containsExactly("only on the restarted replica");
    }

    // --- resources

    /** All writes precede the watches, because a journal keeps its entries for an hour. */
    @Test
    void cancellingReleasesAllMemory() {
        WatchScript cluster = new WatchScript();
        cluster.keys(40).forEach(key -> cluster.putWithTtl(key, "value", 600_000, ConsistencyLevel.ALL));
        WatchProbe listed = cluster.list(WatchScript.PREFIX);
        listed.awaitSynced();
        WatchProbe idle = cluster.follow(KeyRange.of(cluster.key));
        WatchProbe paused = cluster.list(WatchScript.PREFIX);
        paused.pause();
        cluster.runForMillis(1_000);
        WatchProbe reading = cluster.list(WatchScript.PREFIX);
        reading.readOneChange();
        assertThat(cluster.report(cluster.observer).watches()).isEqualTo(4);
        assertThat(cluster.script.cluster.machines)
                .allMatch(machine -> cluster.report(machine).memoryBytes() > 0);

        Stream.of(listed, idle, paused, reading, cluster.list(WatchScript.PREFIX))
                .forEach(WatchProbe::cancel);
        cluster.runForMillis(100);

        assertThat(cluster.script.cluster.machines)
                .allSatisfy(machine -> assertThat(cluster.report(machine))
                        .returns(0, FeedReport::watches)
                        .returns(0L, FeedReport::memoryBytes));
    }
}
