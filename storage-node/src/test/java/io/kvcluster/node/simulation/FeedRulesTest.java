package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.NodeCore;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.WatchEvent;
import io.kvcluster.node.feed.journal.ScanPages;
import io.kvcluster.node.replica.PartitionReplica;
import io.kvcluster.node.version.KeyRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** One script for each safety rule of the change feed. {@link FeedFaultsTest} shows that each fails without its rule. */
class FeedRulesTest {
    static final String VALUES = "the values that the watch sent";
    static final String CACHE = "the cache after the watch has caught up";
    static final String CACHE_AT_SYNCED = "the cache at the synced event";
    static final String REPORTED = "the keys that the replica reports";
    static final String OUTCOME = "the reason why the watch ended";

    // --- reads

    @Test
    void aWeakWriteThatAPromotionDiscardsIsNotDelivered() {
        WatchScript cluster = new WatchScript();
        SimMachine leader = cluster.electLeader();
        SimMachine separated = cluster.otherReplicas(leader).getLast();
        WatchProbe watch = cluster.follow(KeyRange.of(cluster.key));
        cluster.separate(separated);
        cluster.runForMillis(1_000);

        cluster.put(leader, cluster.key, "committed", ConsistencyLevel.STRONG);
        cluster.put(separated, cluster.key, "discarded", ConsistencyLevel.LOCAL);
        cluster.runForMillis(1_000);
        cluster.script.heal();
        cluster.runForMillis(5_000);

        assertThat(cluster.script.get(separated, cluster.key, ConsistencyLevel.ALL))
                .containsExactly("committed");
        assertThat(watch.values()).as(VALUES).containsExactly("committed");
    }

    @Test
    void aRaftEntryThatNeverCommitsIsNotDelivered() {
        WatchScript cluster = new WatchScript();
        KeyRange range = KeyRange.of(cluster.key);
        SimMachine leader = cluster.useSingleLeader(2);
        String token = cluster.token(range);

        cluster.separate(leader);
        assertThat(cluster.script.put(leader, cluster.key, "uncommitted", ConsistencyLevel.QUORUM))
                .isInstanceOf(Outcome.Unknown.class);
        WatchProbe watch = cluster.resume(range, token);
        cluster.runForMillis(5_000);
        cluster.script.heal();
        cluster.runForMillis(5_000);

        assertThat(cluster.script.get(
                        cluster.script.leader(WatchScript.PARTITION), cluster.key, ConsistencyLevel.QUORUM))
                .isEmpty();
        assertThat(watch.isSynced()).isTrue();
        assertThat(watch.values()).as(VALUES).isEmpty();
    }

    @Test
    void aWriteThatOnlyItsReporterHoldsIsDelivered() {
        WatchScript cluster = new WatchScript();
        WatchProbe watch = cluster.follow(KeyRange.of(cluster.key));

        cluster.store(cluster.key, cluster.record("in flight"), List.of(cluster.replicas.getLast()));

        assertCache(cluster, watch, Map.of(cluster.key, "in flight"));
    }

    @Test
    void aChangeDuringASlowReadIsDeliveredAfterIt() {
        WatchScript cluster = new WatchScript();
        WatchProbe watch = cluster.follow(KeyRange.of(cluster.key));
        KeyRecord first = cluster.record("first");
        KeyRecord second = cluster.record("second");
        SimMachine reader = cluster.replicas.get(0);
        SimMachine quick = cluster.replicas.get(2);
        cluster.otherReplicas(quick).forEach(replica -> cluster.slow(replica, cluster.observer, 200));
        cluster.slow(reader, quick, 200);

        cluster.store(cluster.key, first, List.of(reader));
        cluster.script.awaitStored(cluster.replicas.get(1), cluster.key, true); // the read's write-back
        cluster.runForMillis(20);
        assertThat(watch.values()).isEmpty();
        cluster.store(cluster.key, second, cluster.replicas);
        cluster.runForMillis(3_000);

        assertThat(watch.values()).as(VALUES).containsExactly("first", "second");
    }

    // --- positions

    @Test
    void anOldWriteThatRepairMakesVisibleIsDelivered() {
        WatchScript cluster = new WatchScript();
        KeyRecord old = cluster.record("old");
        cluster.runForMillis(1_000);
        WatchProbe watch = cluster.follow(WatchScript.PREFIX);
        Key other = cluster.keys(2).getLast();
        cluster.put(other, "new");
        watch.awaitProgress();

        cluster.store(cluster.key, old, cluster.replicas);

        assertCache(cluster, watch, Map.of(cluster.key, "old", other, "new"));
    }

    @Test
    void aTokenDoesNotPassAKeyWhoseReadFails() {
        WatchScript cluster = new WatchScript();
        KeyRange range = KeyRange.of(cluster.key);

        WatchProbe watch = watchWithFailingRead(cluster, range);

        assertResumeDeliversKey(cluster, range, watch);
    }

    @Test
    void aTokenHasTheOldestPositionOfAMembersPartitions() {
        WatchScript cluster = new WatchScript();

        WatchProbe watch = watchWithFailingRead(cluster, WatchScript.PREFIX);

        assertResumeDeliversKey(cluster, WatchScript.PREFIX, watch);
    }

    @Test
    void aTokenHasNoPositionForAPartitionThatLostIt() {
        WatchScript cluster = new WatchScript(WatchScript.SMALL);
        KeyRecord filler = cluster.record("filler");
        WatchProbe watch = watchWithFailingRead(cluster, WatchScript.PREFIX);

        cluster.overflowJournals(filler, cluster.replicas);
        cluster.runForMillis(5_000);

        assertResumeDeliversKey(cluster, WatchScript.PREFIX, watch);
    }

    /** Every replica reports the key, but none reaches a quorum to read it. */
    private static WatchProbe watchWithFailingRead(WatchScript cluster, KeyRange range) {
        WatchProbe watch = cluster.follow(range);
        watch.pause();
        cluster.put(cluster.key, "acknowledged");
        cluster.replicas.forEach(cluster::separate);
        cluster.runForMillis(1_000);
        watch.unpause();
        cluster.runForMillis(1_000);
        return watch;
    }

    private static void assertResumeDeliversKey(WatchScript cluster, KeyRange range, WatchProbe watch) {
        watch.awaitProgress();
        String token = watch.cancel();
        assertThat(watch.values()).isEmpty();
        cluster.script.heal();

        assertSyncedWithKey(cluster, cluster.resume(range, token));
    }

    // --- rounds

    @Test
    void aWriteWhoseLeaderDiedBeforeAnnouncingTheCommitPrecedesSynced() {
        WatchScript cluster = new WatchScript();
        KeyRange range = KeyRange.of(cluster.key);
        String token = cluster.token(range);
        SimMachine leader = cluster.electLeader();
        cluster.otherReplicas(leader).forEach(follower -> cluster.slow(leader, follower, 50));

        cluster.put(leader, cluster.key, "acknowledged", ConsistencyLevel.STRONG);
        leader.kill();

        assertSyncedWithKey(cluster, cluster.resume(range, token));
    }

    @Test
    void aReplicaThatLostRaftEntriesDoesNotCompleteARound() {
        WatchScript cluster = new WatchScript();
        SimMachine leader = cluster.useSingleLeader(2);
        SimMachine damaged = cluster.otherReplicas(leader).getFirst();
        SimMachine behind = cluster.otherReplicas(leader).getLast();
        cluster.script.operator.setPaused(true);
        behind.takeOffline();
        cluster.put(leader, cluster.key, "acknowledged", ConsistencyLevel.QUORUM);
        leader.takeOffline();
        cluster.script.discardReplica(damaged, WatchScript.PARTITION);
        cluster.script.await(
                "the replica is incomplete",
                () -> StrongScript.core(damaged).groups().isIncomplete(WatchScript.PARTITION));
        cluster.replica(damaged).clearSuspicion();
        behind.bringOnline();

        WatchProbe watch = cluster.list(KeyRange.of(cluster.key));
        cluster.runForMillis(4_000);
        leader.bringOnline();

        assertSyncedWithKey(cluster, watch);
    }

    /** Loading takes less time than a feed's request, so this script inspects the replica directly. */
    @Test
    void aRestartedReplicaHasItsWholeLogOnlyAfterLoadingIt() {
        WatchScript cluster = new WatchScript();
        SimMachine leader = cluster.useSingleLeader(3);
        cluster.put(leader, cluster.key, "acknowledged", ConsistencyLevel.QUORUM);
        cluster.replicas.forEach(SimMachine::kill);
        leader.boot();

        List<List<Key>> reports = new ArrayList<>();
        cluster.script.cluster.world.runUntil("the store is open", 1_000, () -> leader.core() != null);
        NodeCore core = StrongScript.core(leader);
        PartitionReplica replica = core.replicas().get(WatchScript.PARTITION);
        for (int step = 0; step < 10_000 && reports.isEmpty(); step++) {
            replica.repair().loop().post(() -> {
                if (core.groups().hasWholeLog(WatchScript.PARTITION)) {
                    reports.add(ScanPages.keysAbove(replica.feed(), 0));
                }
            });
            cluster.script.cluster.world.runFor(10_000);
        }

        assertThat(reports).isNotEmpty();
        assertThat(reports.getFirst()).as(REPORTED).containsExactly(cluster.key);
    }

    @Test
    void followersDoNotCompleteARoundAtWriteQuorumOne() {
        WatchScript cluster = new WatchScript();
        KeyRange range = KeyRange.of(cluster.key);
        SimMachine first = cluster.useSingleLeader(1);
        String token = cluster.token(range);
        // A resume waits for the journal of the first replica in any case, so another one must lead.
        StrongScript.core(first).groups().transferLeadership(() -> {});
        cluster.script.await("another replica leads", () -> !first.leads(WatchScript.PARTITION));
        cluster.runForMillis(500);
        SimMachine leader = cluster.script.leader(WatchScript.PARTITION);
        assertThat(leader).isNotSameAs(first);
        cluster.separate(leader);

        cluster.put(leader, cluster.key, "acknowledged", ConsistencyLevel.QUORUM);

        assertSyncedWithKey(cluster, resumeSlowly(cluster, range, token));
    }

    /** With three replicas, a majority includes a holder of every write of a new leader, so this script needs five. */
    @Test
    void aDeposedLeaderDoesNotCompleteARound() {
        WatchScript cluster = new WatchScript(NodeSetup.DEFAULT, 5);
        KeyRange range = KeyRange.of(cluster.key);
        SimMachine deposed = cluster.useSingleLeader(2);
        String token = cluster.token(range);
        List<SimMachine> others = cluster.otherReplicas(deposed);

        deposed.pause();
        cluster.separate(deposed);
        cluster.script.await(
                "another replica leads", () -> others.stream().anyMatch(each -> each.leads(WatchScript.PARTITION)));
        cluster.runForMillis(300);
        SimMachine leader = others.stream()
                .filter(each -> each.leads(WatchScript.PARTITION))
                .findFirst()
                .orElseThrow();
        List<SimMachine> behind =
                others.stream().filter(each -> each != leader).skip(1).toList();
        cluster.script.cut(leader, behind);
        cluster.put(leader, cluster.key, "acknowledged", ConsistencyLevel.QUORUM);
        deposed.resume();
        cluster.runForMillis(100); // its link to the observer recovers
        assertThat(deposed.leads(WatchScript.PARTITION)).isTrue();

        assertSyncedWithKey(cluster, resumeSlowly(cluster, range, token));
    }

    // --- scans

    @Test
    void aListIncludesARaftEntryThatIsAppliedButNotStored() {
        WatchScript cluster = new WatchScript();
        SimMachine leader = cluster.useSingleLeader(3);

        cluster.put(leader, cluster.key, "acknowledged", ConsistencyLevel.QUORUM);
        cluster.runForMillis(500);

        assertSyncedWithKey(cluster, cluster.list(WatchScript.PREFIX));
    }

    /** No script can raise a feed's floor above an unstored entry, so this one requests the page directly. */
    @Test
    void aScanPageNamesARaftEntryBelowTheFloor() {
        WatchScript cluster = new WatchScript();
        SimMachine leader = cluster.useSingleLeader(3);
        long version = cluster.put(leader, cluster.key, "acknowledged", ConsistencyLevel.QUORUM);

        List<List<Key>> pages = new ArrayList<>();
        PartitionReplica replica = StrongScript.core(leader).replicas().get(WatchScript.PARTITION);
        replica.repair().loop().post(() -> pages.add(ScanPages.keysAbove(replica.feed(), version)));
        cluster.runForMillis(1);

        assertThat(pages).as(REPORTED).containsExactly(List.of(cluster.key));
    }

    @Test
    void aChangeBehindARunningScanIsDelivered() {
        WatchScript cluster = new WatchScript(WatchScript.SMALL);
        List<Key> keys = cluster.keys(3);
        WatchProbe watch = changeBehindPausedList(cluster, keys);

        watch.unpause();

        assertCache(cluster, watch, Map.of(keys.get(0), "changed", keys.get(1), "listed", keys.get(2), "listed"));
    }

    @Test
    void aChangeBehindARunningScanIsDeliveredAfterItLeftTheJournals() {
        WatchScript cluster = new WatchScript(WatchScript.SMALL);
        List<Key> keys = cluster.keys(3);
        WatchProbe watch = changeBehindPausedList(cluster, keys);
        cluster.overflowJournals(cluster.record("filler"), cluster.replicas);
        cluster.raiseWatermark();

        watch.unpause();

        assertCache(cluster, watch, Map.of(keys.get(0), "changed", keys.get(1), "listed", keys.get(2), "listed"));
    }

    /** Changes the first key after it was listed, while the last page has not been requested. */
    private static WatchProbe changeBehindPausedList(WatchScript cluster, List<Key> keys) {
        keys.forEach(key -> cluster.put(key, "listed"));
        WatchProbe watch = cluster.list(WatchScript.PREFIX);
        watch.readOneChange();
        assertThat(watch.cache()).containsOnlyKeys(keys.getFirst());
        cluster.put(keys.getFirst(), "changed");
        return watch;
    }

    @Test
    void aTombstoneThatIsCollectedBeforeTheLastPageEndsTheWatch() {
        WatchScript cluster = new WatchScript(WatchScript.SMALL);
        List<Key> keys = cluster.keys(3);
        Key deleted = keys.getLast();
        cluster.put(deleted, "cached by the client");
        WatchProbe watch = cluster.follow(WatchScript.PREFIX);
        watch.pause();
        cluster.put(keys.get(0), "holds the cursor back");
        cluster.runForMillis(100);
        cluster.put(keys.get(1), "holds the scan back");
        cluster.delete(deleted);
        cluster.overflowJournals(cluster.record("filler"), cluster.replicas);
        watch.readOneChange();
        cluster.runForMillis(3_000);
        cluster.collect(deleted);
        assertThat(watch.error()).isNull();
        watch.unpause();

        assertHistoryGone(cluster, watch);
    }

    @Test
    void aStateThatAScanSkipsPrecedesSynced() {
        WatchScript cluster = new WatchScript(WatchScript.SMALL);
        KeyRange range = KeyRange.of(cluster.key);
        String token = cluster.token(range);
        KeyRecord record = cluster.record("acknowledged");

        // The first replica is the witness, the second needs a scan, and the third has missed the write.
        cluster.store(cluster.key, record, cluster.replicas.subList(0, 2));
        cluster.overflowJournals(record, List.of(cluster.replicas.get(1)));

        assertSyncedWithKey(cluster, resumeSlowly(cluster, range, token));
    }

    // --- forced recovery

    @Test
    void aForcedRecoveryEndsARunningWatch() {
        WatchScript cluster = new WatchScript();
        WatchProbe watch = cluster.follow(KeyRange.of(cluster.key));
        WatchProbe listing = cluster.list(KeyRange.of(cluster.key));
        writeWithoutFirstReplica(cluster, watch);

        recoverFromFirstReplica(cluster);

        assertHistoryGone(cluster, watch);
        assertThat(listing.events(WatchEvent.Reset.class)).hasSize(2);
    }

    @Test
    void aForcedRecoveryInvalidatesAToken() {
        WatchScript cluster = new WatchScript();
        KeyRange range = KeyRange.of(cluster.key);
        WatchProbe watch = cluster.follow(range);
        writeWithoutFirstReplica(cluster, watch);
        String token = watch.cancel();

        recoverFromFirstReplica(cluster);

        assertHistoryGone(cluster, cluster.resume(range, token));
    }

    private static void writeWithoutFirstReplica(WatchScript cluster, WatchProbe watch) {
        cluster.separate(cluster.replicas.getFirst());
        cluster.put(cluster.replicas.getLast(), cluster.key, "lost", ConsistencyLevel.QUORUM);
        assertCache(cluster, watch, Map.of(cluster.key, "lost"));
    }

    private static void recoverFromFirstReplica(WatchScript cluster) {
        List<SimMachine> lost = cluster.otherReplicas(cluster.replicas.getFirst());
        for (SimMachine machine : lost) {
            machine.takeOffline();
            machine.lostData = true;
        }
        cluster.script.operator.forceRecovery(Set.copyOf(lost));
        cluster.script.await(
                "the observer has the ring of the recovery",
                () -> Objects.requireNonNull(cluster.observer.ring()).recoveryEpoch() > 0);
    }

    // --- shared steps

    /** Resumes with a client that stops reading at first, so that the responses without keys are delivered before the others. */
    private static WatchProbe resumeSlowly(WatchScript cluster, KeyRange range, String token) {
        WatchProbe watch = cluster.resume(range, token);
        watch.pause();
        cluster.runForMillis(2_500);
        watch.unpause();
        return watch;
    }

    private static void assertSyncedWithKey(WatchScript cluster, WatchProbe watch) {
        assertThat(watch.awaitSynced()).as(CACHE_AT_SYNCED).isEqualTo(Map.of(cluster.key, "acknowledged"));
    }

    private static void assertCache(WatchScript cluster, WatchProbe watch, Map<Key, String> expected) {
        cluster.runForMillis(3_000);
        assertThat(watch.error()).isNull();
        assertThat(watch.cache()).as(CACHE).isEqualTo(expected);
    }

    private static void assertHistoryGone(WatchScript cluster, WatchProbe watch) {
        cluster.runForMillis(3_000);
        assertThat(Optional.ofNullable(watch.error()).map(Outcome.NotApplied::reason))
                .as(OUTCOME)
                .contains(Reason.HISTORY_GONE);
    }
}
