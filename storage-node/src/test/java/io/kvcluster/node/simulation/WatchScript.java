package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.command.KeyWatcher;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.RequestContext;
import io.kvcluster.node.command.RequestContexts;
import io.kvcluster.node.feed.FeedReport;
import io.kvcluster.node.feed.FeedSettings;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.proto.peer.PeerMessage;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A scripted cluster for watches: the replicas of one partition, and an observer that holds no replica of it. Watches run
 * on the observer, so a script controls the feed's links separately from those between the replicas.
 */
final class WatchScript {
    static final int PARTITION = 3;
    static final KeyRange PREFIX = KeyRange.withPrefix("watched/".getBytes(StandardCharsets.UTF_8));

    private static final int SMALL_JOURNAL_BYTES = 1 << 10;
    private static final int COVER_LAG_MILLIS = 3_000;
    private static final long MILLIS = 1_000_000;

    /** Each scan page has one key, and {@link #overflowJournals} needs few writes. */
    static final FeedSettings SMALL = settings(SMALL_JOURNAL_BYTES, FeedSettings.DEFAULT.memoryBytes(), 1);

    final MoveScript script;

    /** In ring order. */
    final List<SimMachine> replicas;

    final SimMachine observer;

    /** The lowest of {@link #keys}. */
    final Key key;

    private int unwatchedKeys;

    WatchScript() {
        this(FeedSettings.DEFAULT);
    }

    WatchScript(FeedSettings settings) {
        this(NodeSetup.DEFAULT.with(settings), 3);
    }

    /** Anti-entropy repair runs only on request, so it cannot hide a missed change. */
    WatchScript(NodeSetup setup, int factor) {
        int majority = factor / 2 + 1;
        SimPlan.RepairPlan repair =
                new SimPlan.RepairPlan(SimPlan.RepairPlan.LONG_INTERVAL_MILLIS, COVER_LAG_MILLIS, 3 * 3_600_000, 100);
        script = new MoveScript(factor + 1, factor, majority, majority, repair, MoveFault.NONE, setup);
        script.awaitSettled();
        script.await(
                "all nodes are linked",
                () -> script.cluster.converged(script.ring().epoch()));
        runForMillis(1_000); // the repair sessions that follow a start
        replicas = script.machines(script.ring().replicas(PARTITION));
        observer = MoveScript.firstNotIn(script.cluster.machines, replicas);
        key = keys(1).getFirst();
    }

    static FeedSettings settings(long journalBytes, long memoryBytes, int maxPageBytes) {
        FeedSettings usual = FeedSettings.DEFAULT;
        return new FeedSettings(
                journalBytes,
                memoryBytes,
                maxPageBytes,
                usual.maxWatches(),
                usual.pollWait(),
                usual.stallAfter(),
                usual.requestTimeout());
    }

    /** Returns keys of the partition under {@link #PREFIX}, in ascending order. */
    List<Key> keys(int count) {
        return keysOfPartition("watched/").limit(count).toList();
    }

    private Stream<Key> keysOfPartition(String prefix) {
        return IntStream.range(10_000, 100_000)
                .mapToObj(i -> Key.of(prefix + i))
                .filter(each -> script.ring().partitionOf(each.bytes()) == PARTITION);
    }

    private Key nextUnwatchedKey() {
        return keysOfPartition("unwatched/").skip(unwatchedKeys++).findFirst().orElseThrow();
    }

    // --- watches

    WatchProbe open(KeyRange range, boolean list, String token) {
        return WatchProbe.open(script, observer, new KeyWatcher.Query(range, list, token));
    }

    WatchProbe list(KeyRange range) {
        return open(range, true, "");
    }

    WatchProbe resume(KeyRange range, String token) {
        return open(range, false, token);
    }

    /** Opens a watch without a list, and waits until it has a position on every reachable replica. */
    WatchProbe follow(KeyRange range) {
        WatchProbe watch = open(range, false, "");
        watch.awaitSynced();
        runForMillis(300);
        return watch;
    }

    /** Returns a token for the current state. */
    String token(KeyRange range) {
        WatchProbe watch = follow(range);
        watch.awaitProgress();
        return watch.cancel();
    }

    FeedReport report(SimMachine machine) {
        return StrongScript.core(machine).watches().report();
    }

    /** Counts the read requests that feeds send from now on. It replaces the cluster's observer of frames. */
    AtomicInteger countFeedReads() {
        AtomicInteger reads = new AtomicInteger();
        script.cluster.network.watch((_, _, _, frame) -> reads.addAndGet((int) frame.getMessagesList().stream()
                .filter(PeerMessage::hasFeedReadRequest)
                .count()));
        return reads;
    }

    // --- writes

    /** Writes at level all, and returns the version. */
    long put(Key written, String value) {
        return put(replicas.getFirst(), written, value, ConsistencyLevel.ALL);
    }

    long put(SimMachine coordinator, Key written, String value, ConsistencyLevel level) {
        return version(script.put(coordinator, written, value, level));
    }

    long putWithTtl(Key written, String value, long ttlMillis, ConsistencyLevel level) {
        SimMachine coordinator = replicas.getFirst();
        RequestContext request = RequestContexts.of(level, coordinator.clock.nanos() + 2_000 * MILLIS);
        return version(script.outcome(
                coordinator,
                new Command.Put(written, value.getBytes(StandardCharsets.UTF_8), new byte[0], ttlMillis, request)));
    }

    long delete(Key deleted) {
        return version(script.delete(replicas.getFirst(), deleted, ConsistencyLevel.ALL));
    }

    private static long version(Outcome outcome) {
        StrongScript.applied(outcome);
        return ((Outcome.Applied) outcome).version();
    }

    /** Returns a record with the current timestamp, for {@link #store}. */
    KeyRecord record(String value) {
        Key source = nextUnwatchedKey();
        put(source, value);
        return replica(replicas.getFirst()).record(source);
    }

    /** Stores a record on some replicas only, like a write whose other messages are lost. No hint or repair follows. */
    void store(Key stored, KeyRecord record, List<SimMachine> holders) {
        holders.forEach(holder -> replica(holder).merge(stored, record));
    }

    ReplicaProbe replica(SimMachine machine) {
        return new ReplicaProbe(script, machine, PARTITION);
    }

    /** Evicts every entry from journals with the {@link #SMALL} settings, by storing the record under unwatched keys. */
    void overflowJournals(KeyRecord filler, List<SimMachine> machines) {
        for (int i = 0; i < SMALL_JOURNAL_BYTES / 32; i++) {
            store(nextUnwatchedKey(), filler, machines);
        }
    }

    // --- the cluster

    /** Repeats anti-entropy repair until the watermark of every replica covers everything written so far. */
    void raiseWatermark() {
        long written = observer.clock.wallMillis();
        runForMillis(COVER_LAG_MILLIS);
        AtomicInteger millis = new AtomicInteger();
        script.await("the watermark rises", () -> {
            if (millis.getAndIncrement() % 1_000 == 0) {
                replicas.forEach(machine -> script.triggerRepair(machine, PARTITION));
            }
            return replicas.stream().allMatch(machine -> script.repairedUpToMillis(machine, PARTITION) > written);
        });
    }

    /** Waits until every replica has removed a leaderless key that is deleted or expired. */
    void collect(Key gone) {
        raiseWatermark();
        replicas.forEach(machine -> script.awaitStored(machine, gone, false));
    }

    /** Cuts a replica off from the others. The observer still reaches it. */
    void separate(SimMachine replica) {
        script.cut(replica, otherReplicas(replica));
    }

    List<SimMachine> otherReplicas(SimMachine replica) {
        return replicas.stream().filter(other -> other != replica).toList();
    }

    void slow(SimMachine from, SimMachine to, int millis) {
        script.cluster.network.slow(from.name, to.name, millis * MILLIS);
    }

    /** Starts the partition's Raft group, and returns its leader once all entries are stored. */
    SimMachine electLeader() {
        put(replicas.getFirst(), nextUnwatchedKey(), "elects a leader", ConsistencyLevel.STRONG);
        runForMillis(2_000);
        return script.leader(PARTITION);
    }

    /** Switches to single-leader mode, and returns the leader. */
    SimMachine useSingleLeader(int writeQuorum) {
        script.operator.setSingleLeaderMode(writeQuorum);
        script.awaitSettled();
        runForMillis(12_000); // leadership returns to the first replica
        return script.leader(PARTITION);
    }

    void runForMillis(int millis) {
        script.cluster.world.runForMillis(millis);
        assertThat(script.cluster.violation()).isEmpty();
    }
}
