package io.kvcluster.node.consensus;

import com.google.protobuf.ByteString;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.coordinator.GroupLeaders.Callback;
import io.kvcluster.node.coordinator.GroupLeaders.LeaderRefusal;
import io.kvcluster.node.coordinator.GroupLeaders.Requester;
import io.kvcluster.node.coordinator.GroupLeaders.Write;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.replica.RaftStateMachine;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.proto.raft.GroupHeartbeats;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.Mode;
import io.kvcluster.raft.Event;
import io.kvcluster.raft.RaftMembers;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The Raft groups of one core loop. A group that never had an entry is dormant: it starts with the first operation that
 * needs it or the first message from another replica. Confined to its loop.
 */
final class LoopRaftGroups implements GroupRecovery.Host {

    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(GroupSettings.TICK_MILLIS);
    private static final int MAINTENANCE_TICKS = 20;

    private static final int TICKS_BETWEEN_REPORTS = 5;
    private static final int IDLE_TICKS = 20;
    private static final long SHRINK_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** A replica that cannot catch up must not block the rolling restart that may repair it. */
    private static final long CATCH_UP_TICKS = 60_000 / GroupSettings.TICK_MILLIS;

    private final int loopIndex;
    private final RaftGroups.Setup setup;
    private final RaftContext context;
    private final RaftUsage usage;
    private final Map<Integer, Hosted> groups; // sized so that iteration follows partition order

    private final AbandonedFences fences;
    private final ReconnectedPeers links;
    private final GroupRecovery recovery;
    private final ShutdownTransfer shutdown;

    private @Nullable Ring currentRing;
    private volatile List<MovingGroup> moving = List.of();
    private volatile Set<Integer> incomplete = Set.of();

    private volatile RaftGroups.Health health = RaftGroups.Health.STARTING;
    private volatile long memoryUsed;
    private volatile long oldestLockMillis;

    /** Whether an archive needs markers, as of the last maintenance. */
    private boolean marking;

    private Set<String> fullDisks = Set.of();
    private Set<String> warmingUp = Set.of();
    private long shrunkNanos;
    private long ticks;

    /** When the last Raft message arrived outside a batch of heartbeats. */
    private long lastMessageTick;

    private boolean leaving;
    private boolean stopped;

    private record Hosted(RaftReplica replica, LeaderExecutor operations, ReleaseScanner releases) {}

    LoopRaftGroups(int loopIndex, RaftGroups.Setup setup, RaftContext context) {
        this.usage = context.support();
        this.loopIndex = loopIndex;
        this.setup = setup;
        this.groups = HashMap.newHashMap(2 * setup.replicas().size());
        this.context = context;
        this.fences = new AbandonedFences(setup.callbacks().fenced());
        this.links = new ReconnectedPeers(context.peers());
        this.recovery = new GroupRecovery(this, setup, context);
        this.shutdown = new ShutdownTransfer(
                context.clock(), () -> groups.values().stream().map(Hosted::replica));
    }

    Loop loop() {
        return context.loop();
    }

    PromotionBudget promotions() {
        return context.promotions();
    }

    // --- timers

    void start() {
        shrunkNanos = context.clock().nanos();
        tick();
    }

    /** See {@link ShutdownTransfer#start}. */
    void transferLeadership(Runnable done) {
        shutdown.start(done);
    }

    /** See {@link RaftGroups#prepareShutdown}. */
    void prepareShutdown(Runnable done) {
        transferLeadership(() -> {
            leaving = true;
            done.run();
        });
    }

    void stop() {
        stopped = true;
    }

    private void tick() {
        if (stopped) {
            return;
        }
        context.loop().schedule(TICK_NANOS, this::tick);
        refresh();
        if (setup.storage().hasInternalRecords().getAsBoolean()) {
            usage.markTransactionsStarted();
        }
        if (setup.storage().hasTypedRecords().getAsBoolean()) {
            usage.markTypesStored();
        }
        refreshWarmingUp();
        if (ticks % setup.settings().raft().heartbeatTicks() == 0) {
            context.heartbeats().collect(() -> tickGroups(new Event.Tick(true)));
            context.heartbeats().flush();
        } else {
            tickGroups(new Event.Tick());
        }
        refreshFullDisks();
        relieveMemory();
        if (context.promotions().tick()) {
            groups.values().forEach(hosted -> hosted.replica().releaseLogSpace());
        }
        shutdown.tick(ticks);
        if (++ticks % MAINTENANCE_TICKS == 0) {
            findAbandonedFences();
            context.recentPromotions().evict();
            marking = setup.markerMillis() != 0 && usage.mayHaveTransactions();
            openEagerGroups();
            releaseDeletedKeys();
            if (usage.hasStarted()) {
                recovery.openDamaged();
            }
            groups.values().forEach(hosted -> hosted.replica().maintain());
        }
        if (ticks % TICKS_BETWEEN_REPORTS == 0) {
            boolean anyPeerIsSlow = !members(this::isSlow).isEmpty();
            long oldest = 0;
            for (Hosted hosted : groups.values()) {
                hosted.replica().adaptElectionTimeout(anyPeerIsSlow);
                oldest = Math.max(oldest, oldestLockMillis(hosted));
            }
            oldestLockMillis = oldest;
            if (loopIndex == 0 && usage.haveTransactionsStarted()) {
                setup.callbacks().measureReceipts().run();
            }
            memoryUsed = context.memory().used();
            health = new RaftGroups.Health(
                    partitions(RaftReplica::isLeaderless),
                    partitions(group -> !group.isComplete()),
                    partitions(RaftReplica::isStalled),
                    !groups.isEmpty(),
                    ticks < CATCH_UP_TICKS && isCatchingUp());
        }
    }

    private void tickGroups(Event.Tick tick) {
        List<String> returned = currentRing == null ? List.of() : links.among(currentRing.members());
        for (Hosted hosted : groups.values()) {
            if (!returned.isEmpty() && hosted.replica().isLeader()) {
                returned.forEach(hosted.replica()::linkLost);
            }
            hosted.replica().tick(tick);
            KeyGate gate = hosted.operations().gate();
            if (gate != null) {
                gate.tick(marking ? setup.markerMillis() : 0);
            }
        }
    }

    private boolean isSlow(String store) {
        return setup.settings().timeoutFactorAt(context.peers().queueingDelayNanos(store)) > 1;
    }

    private static long oldestLockMillis(Hosted hosted) {
        KeyGate gate = hosted.operations().gate();
        long timestamp = gate == null ? Long.MAX_VALUE : gate.oldestLockTimestamp();
        return timestamp == Long.MAX_VALUE
                ? 0
                : Math.max(0, Hlc.millis(hosted.replica().stateMachine().now()) - Hlc.millis(timestamp));
    }

    /** The age of the oldest lock in the groups that this loop leads. A snapshot from the last few ticks. Thread-safe. */
    long oldestLockMillis() {
        return oldestLockMillis;
    }

    /** The groups in which a transaction may be unfinished, or that cannot tell. */
    int countUnfinished() {
        return !usage.haveTransactionsStarted()
                ? 0
                : (recovery.isOpeningAny() ? 1 : 0)
                        + partitions(group -> !group.hasCaughtUp()
                                        || group.stateMachine().hasUnfinishedWrites())
                                .size();
    }

    private boolean isCatchingUp() {
        return recovery.isOpeningAny()
                || groups.values().stream().anyMatch(hosted -> !hosted.replica().hasCaughtUp());
    }

    private List<Integer> partitions(Predicate<RaftReplica> selected) {
        List<Integer> found = new ArrayList<>();
        for (Map.Entry<Integer, Hosted> each : groups.entrySet()) {
            if (selected.test(each.getValue().replica())) {
                found.add(each.getKey());
            }
        }
        return found;
    }

    /** A snapshot from the last few ticks. Thread-safe. */
    RaftGroups.Health health() {
        return health;
    }

    /** A snapshot from the last few ticks. Thread-safe. */
    long memoryUsed() {
        return memoryUsed;
    }

    /** The store IDs of the selected members of the ring. */
    private Set<String> members(Predicate<String> selected) {
        Set<String> found = new HashSet<>();
        for (Member member : currentRing == null ? List.<Member>of() : currentRing.members()) {
            if (selected.test(member.getStoreId())) {
                found.add(member.getStoreId());
            }
        }
        return found;
    }

    /** <b>Must</b>: runs before the groups tick, which could transfer leadership to a member that has just returned. */
    private void refreshWarmingUp() {
        Set<String> cold = members(context.peers()::isWarmingUp);
        if (!cold.equals(warmingUp)) {
            warmingUp = Set.copyOf(cold);
            // The leader's Service selects one pod, so the groups of single-leader mode move together.
            Event.WarmingUp event =
                    new Event.WarmingUp(warmingUp, ring().table().getMode() != Mode.SINGLE_LEADER);
            groups.values().forEach(hosted -> hosted.replica().warmingUp(event));
        }
    }

    private void refreshFullDisks() {
        if (currentRing == null || groups.isEmpty()) {
            return;
        }
        Set<String> full = members(context.peers()::isDiskFull);
        if (!full.equals(fullDisks)) {
            fullDisks = Set.copyOf(full);
            groups.values().forEach(hosted -> hosted.replica().disksFull(fullDisks));
        }
    }

    /** Runs on each tick, and between ticks when operations or entries arrive. */
    private void relieveMemory() {
        RaftMemory memory = context.memory();
        boolean pressed = memory.isUnderPressure();
        if ((pressed || memory.lacksHeadroom()) && context.clock().nanos() - shrunkNanos >= SHRINK_EVERY_NANOS) {
            shrunkNanos = context.clock().nanos();
            Event.LeftBehind lacking =
                    memory.hasTooManyEntries() ? Event.LeftBehind.ANY : Event.LeftBehind.UNRESPONSIVE;
            for (Hosted hosted : groups.values()) {
                hosted.replica().storeNow();
                if (pressed) {
                    hosted.replica().shrink(lacking);
                }
            }
        }
        context.loader().resume();
    }

    /** Keys are not released while the partition moves, because a joining replica may not have the deletion yet. */
    private void releaseDeletedKeys() {
        Ring ring = currentRing;
        if (ring != null) {
            groups.forEach((partition, hosted) -> {
                if (hosted.replica().isLeader() && !ring.moves(partition)) {
                    hosted.releases().scanNextPage();
                }
            });
        }
    }

    private void findAbandonedFences() {
        for (int partition = loopIndex;
                partition < setup.replicas().size();
                partition += setup.node().loops().size()) {
            fences.scan(partition, setup.replicas().get(partition).stateMachine());
        }
        fences.finishScan();
    }

    // --- ring changes

    /** Also runs before a message is handled, because the message may have waited for this ring. */
    @SuppressWarnings("ReferenceEquality") // a false mismatch only repeats the update
    private void applyNewRing() {
        Ring ring = setup.node().rings().get();
        if (ring != null && ring != currentRing) {
            boolean first = currentRing == null;
            currentRing = ring;
            context.delays().follow(ring);
            for (Integer partition : List.copyOf(groups.keySet())) {
                applyRing(ring, partition);
            }
            if (first) {
                openPersistedGroups();
            }
            openEagerGroups();
        }
    }

    private void refresh() {
        applyNewRing();
        Ring ring = currentRing;
        if (ring == null) {
            return;
        }
        for (int partition : partitions(RaftReplica::hasLostData)) {
            close(partition, Objects.requireNonNull(groups.get(partition)));
            recovery.open(partition);
        }
        moving = moving(ring);
        incomplete = Set.copyOf(partitions(group -> !group.isComplete()));
    }

    /** Partitions whose replicas lost data and are not restored yet, as of the last tick. Thread-safe. */
    Set<Integer> incomplete() {
        return incomplete;
    }

    /** In single-leader mode, and for markers, groups start before the first request. */
    private void openEagerGroups() {
        Ring ring = currentRing;
        if (ring == null || (!marking && ring.table().getMode() != Mode.SINGLE_LEADER)) {
            return;
        }
        for (int partition = loopIndex;
                partition < setup.replicas().size();
                partition += setup.node().loops().size()) {
            if ((marking || ring.isWrittenByLeader(partition)) && takesPart(ring, partition)) {
                withGroup(partition, () -> {});
            }
        }
    }

    private List<MovingGroup> moving(Ring ring) {
        List<MovingGroup> found = new ArrayList<>();
        for (int partition : ring.moving()) {
            if (partition % setup.node().loops().size() == loopIndex && ring.isHolder(partition, context.storeId())) {
                long changedEpoch = ring.changedEpoch(partition);
                found.add(new MovingGroup(partition, changedEpoch, lacksEntriesBefore(partition, changedEpoch)));
            }
        }
        return found;
    }

    boolean lacksEntriesBefore(int partition, long changedEpoch) {
        Hosted hosted = groups.get(partition);
        return hosted == null ? recovery.isUnread(partition) : hosted.replica().lacksEntriesBefore(changedEpoch);
    }

    /** As of the last tick. Thread-safe. */
    List<MovingGroup> moving() {
        return moving;
    }

    private void applyRing(Ring ring, int partition) {
        Hosted hosted = groups.get(partition);
        if (hosted == null) {
            return;
        }
        RaftMembers members = GroupMembers.of(ring, partition);
        if (takesPart(ring, partition) && !hosted.replica().isLearnerBefore(members.recoveryEpoch())) {
            hosted.replica().changeMembership(members);
        } else {
            close(partition, hosted);
            context.log().discard(partition);
        }
    }

    private void close(int partition, Hosted hosted) {
        hosted.replica().close();
        groups.remove(partition);
        context.events().left(partition);
    }

    /**
     * False while a joining store still has an outdated replica, which is dropped before the partition is copied again.
     */
    @Override
    public boolean takesPart(Ring ring, int partition) {
        RaftStateMachine stateMachine = setup.replicas().get(partition).stateMachine();
        boolean outdated =
                ring.joins(partition, context.storeId()) && stateMachine.copyEpoch() != ring.copyEpoch(partition);
        return ring.isHolder(partition, context.storeId()) && !outdated;
    }

    /** Reopens the groups that have persisted state after a restart. */
    private void openPersistedGroups() {
        for (int partition = loopIndex;
                partition < setup.replicas().size();
                partition += setup.node().loops().size()) {
            recovery.openIfPersisted(partition);
        }
    }

    // --- opening a group

    /**
     * Starts the group if necessary. The caller has evidence that every member supports Raft: a message from another replica, single-leader mode,
     * or an operation, whose coordinator has checked {@link RaftUsage}. This node's own knowledge may be incomplete after a restart.
     */
    private void withGroup(int partition, Runnable then) {
        if (groups.containsKey(partition)) {
            then.run();
        } else {
            recovery.openThen(partition, then);
        }
    }

    @Override
    public boolean isRunning(int partition) {
        return groups.containsKey(partition);
    }

    @Override
    public void refreshMembership(int partition) {
        applyRing(ring(), partition);
    }

    @Override
    public void start(int partition, RaftMembers members, PersistedGroup persisted) {
        RaftStateMachine stateMachine = setup.replicas().get(partition).stateMachine();
        usage.markStarted();
        context.events().joined(partition);
        RaftReplica group = new RaftReplica(context, partition, stateMachine, members, persisted);
        if (!fullDisks.isEmpty()) {
            group.disksFull(fullDisks);
        }
        if (!warmingUp.isEmpty()) {
            group.warmingUp(new Event.WarmingUp(warmingUp, false));
        }
        LeaderExecutor operations = new LeaderExecutor(context, group, partition, this::ring, setup.policies());
        groups.put(partition, new Hosted(group, operations, new ReleaseScanner(stateMachine, operations::release)));
    }

    /** A store that a forced recovery excluded has no current ring. Its operations in flight end under the last one. */
    private Ring ring() {
        Ring ring = setup.node().rings().get();
        return ring != null ? ring : Objects.requireNonNull(currentRing, "a Raft group is running without a ring");
    }

    // --- messages and operations

    void receive(int partition, String from, ByteString message) {
        applyNewRing();
        relieveMemory();
        lastMessageTick = ticks;
        deliver(partition, from, message);
    }

    /**
     * Handles the messages of the batch that belong to this loop. While all groups are idle, the responses wait for this
     * loop's own heartbeats, which saves half of the frames.
     */
    void receive(String from, GroupHeartbeats batch) {
        applyNewRing();
        context.heartbeats().collect(() -> {
            for (int i = 0; i < batch.getPartitionsCount(); i++) {
                if (batch.getPartitions(i) % setup.node().loops().size() == loopIndex) {
                    deliver(batch.getPartitions(i), from, batch.getMessages(i));
                }
            }
        });
        if (ticks - lastMessageTick < IDLE_TICKS) {
            context.heartbeats().flush();
        }
    }

    private void deliver(int partition, String from, ByteString message) {
        withGroup(partition, () -> {
            Hosted hosted = groups.get(partition);
            if (hosted != null && !stopped) {
                try {
                    hosted.replica().receive(from, message);
                } catch (MalformedMessageException bad) {
                    context.peers().reportMalformed(from, bad);
                }
            }
        });
    }

    void onRepairCompleted(int partition, long peerApplied) {
        Hosted hosted = groups.get(partition);
        if (hosted != null) {
            hosted.replica().onRepairCompleted(peerApplied);
        }
    }

    boolean hasRecordedDamage(int partition) {
        if (!setup.replicas().get(partition).stateMachine().damaged()) {
            return true;
        }
        Hosted hosted = groups.get(partition);
        return hosted == null
                ? currentRing != null && !recovery.isOpening(partition)
                : !hosted.replica().hasLostData();
    }

    long applied(int partition) {
        Hosted hosted = groups.get(partition);
        return hosted == null ? 0 : hosted.replica().storedUpTo();
    }

    /** Whether the local replica has this version of the key or a later one. */
    boolean holds(int partition, Key key, long version) {
        RecordMeta meta = setup.replicas().get(partition).stateMachine().visibleMeta(key);
        return meta != null && meta.ownership() == KeyOwnership.OWNED && meta.greatestHlc() >= version;
    }

    Outcome.@Nullable Promotion recentPromotion(int partition, Key key) {
        Hosted hosted = groups.get(partition);
        return hosted == null
                ? null
                : context.recentPromotions().find(key, hosted.replica().term());
    }

    /** False while the log is still being loaded, and if this replica has lost entries: an acknowledged write may be missing then. */
    void whenShown(int partition, Consumer<Boolean> then) {
        boolean whole = hasWholeLog(partition);
        Hosted hosted = groups.get(partition);
        if (whole && hosted != null) {
            hosted.replica().whenStored(then);
        } else {
            then.accept(whole);
        }
    }

    /** False while the log is still being loaded, and if this replica has lost entries. */
    boolean hasWholeLog(int partition) {
        applyNewRing();
        Hosted hosted = groups.get(partition);
        return hosted == null
                ? currentRing != null && !recovery.isOpening(partition)
                : hosted.replica().isComplete();
    }

    void confirmLeadership(int partition, Consumer<Boolean> then) {
        Hosted hosted = groups.get(partition);
        if (hosted == null || stopped) {
            then.accept(false);
        } else {
            hosted.operations().confirmLeadership(confirmed -> {
                if (confirmed) {
                    hosted.replica().whenAppliedAreStored(then);
                } else {
                    then.accept(false);
                }
            });
        }
    }

    @Nullable String leader(int partition) {
        Hosted hosted = groups.get(partition);
        return hosted == null ? null : hosted.replica().leader();
    }

    void read(int partition, Key key, Callback callback) {
        withLeader(partition, callback, hosted -> hosted.operations().read(key, callback));
    }

    void write(int partition, Write write, Callback callback) {
        withLeader(partition, callback, hosted -> hosted.operations().write(write, callback));
    }

    void inTerm(int partition, Requester requester, Consumer<KeyGate> task) {
        withLeader(partition, requester, hosted -> hosted.operations().inTerm(requester, task));
    }

    private void withLeader(int partition, Requester callback, Consumer<Hosted> then) {
        shutdown.requestArrived();
        relieveMemory();
        withGroup(partition, () -> serveIfLeader(partition, callback, then, true));
    }

    private void serveIfLeader(int partition, Requester callback, Consumer<Hosted> then, boolean mayWait) {
        Hosted hosted = groups.get(partition);
        if (hosted == null || stopped || leaving) {
            callback.refused(LeaderRefusal.NOT_THE_LEADER);
        } else if (hosted.replica().isLeader()) {
            then.accept(hosted);
        } else {
            RaftReplica replica = hosted.replica();
            replica.requestElection();
            Runnable retry = () -> serveIfLeader(partition, callback, then, false);
            if (!mayWait || !replica.awaitElection(callback.deadlineNanos(), retry)) {
                callback.refused(replica.lacksVoters() ? LeaderRefusal.NO_QUORUM : LeaderRefusal.NOT_THE_LEADER);
            }
        }
    }
}
