package io.kvcluster.node.consensus;

import com.google.protobuf.ByteString;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.replica.StoredIndex;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.raft.RaftLog;
import io.kvcluster.proto.raft.GroupHeartbeats;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.Mode;
import io.kvcluster.raft.Event;
import io.kvcluster.raft.RaftMembers;
import io.kvcluster.ring.LogName;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The Raft logs whose heads belong to one core loop. A partition's first log is dormant until it has an entry: it starts with the first operation that
 * needs it or the first message from another replica. Confined to its loop.
 */
final class LoopRaftGroups implements GroupRecovery.Host {

    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(GroupSettings.TICK_MILLIS);
    private static final int MAINTENANCE_TICKS = 20;

    private static final int TICKS_BETWEEN_REPORTS = 5;
    private static final int IDLE_TICKS = 20;
    private static final int EARLY_MESSAGE_BYTES = 256;
    private static final long SHRINK_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** A replica that cannot catch up must not block the rolling restart that may repair it. */
    private static final long CATCH_UP_TICKS = 60_000 / GroupSettings.TICK_MILLIS;

    private final int loopIndex;
    private final RaftGroups.Setup setup;
    private final RaftContext context;
    private final RaftUsage usage;
    private final LoopShares shares;
    private final Node node;

    /** By their numbers in {@link RaftLog}. */
    private final Map<Integer, RaftReplica> groups = new TreeMap<>();

    /** For a log that waits for its handover: the latest message of each peer, which may be a request for a vote. */
    private final Map<Integer, Map<String, ByteString>> earlyMessages = new HashMap<>();

    private final AbandonedFences fences;
    private final ReconnectedPeers links;
    private final GroupRecovery recovery;
    private final ShutdownTransfer shutdown;

    private @Nullable Ring currentRing;
    private volatile List<MovingGroup> moving = List.of();
    private volatile Set<Integer> incomplete = Set.of();

    private volatile RaftGroups.Health health = RaftGroups.Health.STARTING;

    /** Whether an archive needs markers, as of the last maintenance. */
    private boolean marking;

    private Set<String> fullDisks = Set.of();
    private Set<String> warmingUp = Set.of();
    private long shrunkNanos;
    private long ticks;

    /** When the last Raft message arrived outside a batch of heartbeats. */
    private long lastMessageTick;

    private final AtomicBoolean successorsDue = new AtomicBoolean();
    private boolean leaving;
    private boolean stopped;

    /**
     * What the loops of this node share.
     *
     * @param handedOverTo by partition, the epoch of the log whose predecessor this replica has closed
     */
    record Node(List<RaftContext> contexts, List<LoopRaftGroups> loops, AtomicLongArray handedOverTo) {}

    LoopRaftGroups(int loopIndex, RaftGroups.Setup setup, RaftContext context, Node node) {
        this.usage = context.support();
        this.loopIndex = loopIndex;
        this.setup = setup;
        this.context = context;
        this.node = node;
        this.shares = new LoopShares(context, this, setup.replicas().size());
        this.fences = new AbandonedFences(setup.callbacks().fenced());
        this.links = new ReconnectedPeers(context.peers());
        this.recovery = new GroupRecovery(this, setup, context);
        this.shutdown = new ShutdownTransfer(
                context.clock(), () -> groups.values().forEach(RaftReplica::transferLeadership), shares::isBusy);
    }

    Loop loop() {
        return context.loop();
    }

    LoopShares shares() {
        return shares;
    }

    /** The partitions of this loop. */
    private IntStream ownPartitions() {
        return IntStream.iterate(
                loopIndex,
                partition -> partition < setup.replicas().size(),
                partition -> partition + setup.node().loops().size());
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
            node.loops()
                    .forEach(
                            each -> each.loop().post(() -> each.groups.values().forEach(RaftReplica::releaseLogSpace)));
        }
        shutdown.tick(ticks);
        if (++ticks % MAINTENANCE_TICKS == 0) {
            findAbandonedFences();
            context.recentPromotions().evict();
            marking = setup.markerMillis() != 0 && usage.mayHaveTransactions();
            openEagerGroups();
            if (currentRing != null) {
                shares.maintain(currentRing);
            }
            if (usage.hasStarted()) {
                recovery.openDamaged();
            }
            groups.values().forEach(RaftReplica::maintain);
        }
        if (ticks % TICKS_BETWEEN_REPORTS == 0) {
            boolean anyPeerIsSlow = !members(this::isSlow).isEmpty();
            groups.values().forEach(group -> group.adaptElectionTimeout(anyPeerIsSlow));
            shares.measureLocks();
            if (loopIndex == 0 && usage.haveTransactionsStarted()) {
                setup.callbacks().measureReceipts().run();
            }
            health = new RaftGroups.Health(
                    partitions(RaftReplica::isLeaderless),
                    partitions(group -> !group.isComplete()),
                    partitions(RaftReplica::isBlocked),
                    !groups.isEmpty(),
                    ticks < CATCH_UP_TICKS && isCatchingUp());
        }
    }

    private void tickGroups(Event.Tick tick) {
        List<String> returned = currentRing == null ? List.of() : links.among(currentRing.members());
        for (RaftReplica group : groups.values()) {
            if (!returned.isEmpty() && group.isLeader()) {
                returned.forEach(peer -> group.submit(new Event.LinkLost(peer)));
            }
            group.tick(tick);
        }
        shares.tick(marking ? setup.markerMillis() : 0);
    }

    private boolean isSlow(String store) {
        return setup.settings().timeoutFactorAt(context.peers().queueingDelayNanos(store)) > 1;
    }

    /** The partitions in which a transaction may be unfinished, or that cannot tell. */
    int countUnfinished() {
        return usage.haveTransactionsStarted()
                ? (int) ownPartitions().filter(shares::mayBeUnfinished).count()
                : 0;
    }

    private boolean isCatchingUp() {
        return recovery.isOpeningAny() || groups.values().stream().anyMatch(group -> !group.hasCaughtUp());
    }

    /** The partitions of the selected logs. */
    private List<Integer> partitions(Predicate<RaftReplica> selected) {
        List<Integer> found = new ArrayList<>();
        for (RaftReplica group : groups.values()) {
            if (!group.isHandedOver() && selected.test(group)) {
                found.addAll(group.layout.partitions);
            }
        }
        return found;
    }

    /** A snapshot from the last few ticks. Thread-safe. */
    RaftGroups.Health health() {
        return health;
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
            groups.values().forEach(group -> group.submit(event));
        }
    }

    private void refreshFullDisks() {
        if (currentRing == null || groups.isEmpty()) {
            return;
        }
        Set<String> full = members(context.peers()::isDiskFull);
        if (!full.equals(fullDisks)) {
            fullDisks = Set.copyOf(full);
            groups.values().forEach(group -> group.submit(new Event.DisksFull(fullDisks)));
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
            shares.storeNow();
            if (pressed) {
                groups.values().forEach(group -> group.shrink(lacking));
            }
        }
        context.loader().resume();
    }

    private void findAbandonedFences() {
        ownPartitions()
                .forEach(partition ->
                        fences.scan(partition, context.stateMachines().apply(partition)));
        fences.finishScan();
    }

    // --- ring changes

    /** Also runs before a message is handled, because the message may have waited for this ring. */
    @SuppressWarnings("ReferenceEquality") // a false mismatch only repeats the update
    void applyNewRing() {
        Ring ring = setup.node().rings().get();
        if (ring != null && ring != currentRing) {
            boolean first = currentRing == null;
            currentRing = ring;
            context.delays().follow(ring);
            earlyMessages.clear();
            for (Integer number : List.copyOf(groups.keySet())) {
                applyRing(ring, number);
            }
            if (first) {
                ownPartitions().forEach(partition -> {
                    recovery.openIfPersisted(partition);
                    recovery.openIfPersisted(RaftLog.number(partition, true));
                });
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
        for (RaftReplica group :
                groups.values().stream().filter(RaftReplica::hasLostData).toList()) {
            close(group);
            recovery.open(group.layout.number());
        }
        moving = moving(ring);
        incomplete = Set.copyOf(partitions(group -> !group.isComplete()));
    }

    /** Partitions whose replicas lost data and are not restored yet, as of the last tick. Thread-safe. */
    Set<Integer> incomplete() {
        return incomplete;
    }

    /** Whether the log always runs. Only a partition's first log can be dormant, and only until its handover. */
    private static boolean isPermanent(Ring ring, LogName log) {
        return log.shared() || log.epoch() != 0 || ring.isHandedOver(log.head());
    }

    /** In single-leader mode, and for markers, the other logs also start before the first request. */
    private void openEagerGroups() {
        Ring ring = currentRing;
        if (ring == null) {
            return;
        }
        for (LogName log : ring.logs()) {
            if (isOwn(log)
                    && (marking || isPermanent(ring, log) || ring.isWrittenByLeader(log.head()))
                    && takesPart(ring, log.head())) {
                recovery.open(LogLayout.number(log));
            }
        }
    }

    private boolean isOwn(LogName log) {
        return log.head() % setup.node().loops().size() == loopIndex;
    }

    private List<MovingGroup> moving(Ring ring) {
        List<MovingGroup> found = new ArrayList<>();
        for (LogName log : ring.logs()) {
            int head = log.head();
            if ((ring.moves(head) || ring.isHandedOver(head))
                    && isOwn(log)
                    && ring.log(head).equals(log)
                    && ring.isHolder(head, context.storeId())) {
                long changedEpoch = ring.changedEpoch(head);
                boolean waits = lacksEntriesBefore(head, changedEpoch);
                ring.partitionsOf(log).forEach(partition -> found.add(new MovingGroup(partition, changedEpoch, waits)));
            }
        }
        return found;
    }

    /** @param head that of a current log */
    boolean lacksEntriesBefore(int head, long changedEpoch) {
        Ring ring = ring();
        LogName log = ring.log(head);
        return running(log) instanceof RaftReplica group
                ? group.lacksEntriesBefore(changedEpoch)
                : isPermanent(ring, log) || recovery.isUnread(head);
    }

    private @Nullable RaftReplica running(LogName log) {
        RaftReplica group = groups.get(LogLayout.number(log));
        return group != null && group.layout.name.equals(log) ? group : null;
    }

    /** Runs the task on the log's own loop. */
    void ifRunning(LogName log, Consumer<RaftReplica> task) {
        LoopRaftGroups owner = node.loops().get(log.head() % node.loops().size());
        owner.loop().post(() -> {
            if (owner.running(log) instanceof RaftReplica group) {
                task.accept(group);
            }
        });
    }

    /** As of the last tick. Thread-safe. */
    List<MovingGroup> moving() {
        return moving;
    }

    private void applyRing(Ring ring, int number) {
        RaftReplica group = groups.get(number);
        if (group == null) {
            return;
        }
        LogName log = group.layout.name;
        RaftMembers members = GroupMembers.of(ring, log.head());
        if (log.equals(LogLayout.named(ring, number))
                && takesPart(ring, log.head())
                && !group.isLearnerBefore(members.recoveryEpoch())) {
            group.changeMembership(members, successorEpoch(ring, log));
        } else {
            close(group);
            context.log().discard(number);
        }
    }

    /** The epoch of the logs to which the ring hands this one's partitions over; 0 if they stay. */
    private static long successorEpoch(Ring ring, LogName log) {
        LogName current = ring.log(log.head());
        return current.equals(log) ? 0 : current.epoch();
    }

    private void close(RaftReplica group) {
        group.close();
        groups.remove(group.layout.number());
    }

    /** False while a joining store still has an outdated replica, which is dropped before the partition is copied again. */
    @Override
    public boolean takesPart(Ring ring, int partition) {
        boolean outdated = ring.joins(partition, context.storeId())
                && context.stateMachines().apply(partition).copyEpoch() != ring.copyEpoch(partition);
        return ring.isHolder(partition, context.storeId()) && !outdated;
    }

    // --- opening a log

    /**
     * Starts the partition's own log if it is dormant. The caller has evidence that every member supports Raft: an operation,
     * whose coordinator has checked {@link RaftUsage}. This node's own knowledge may be incomplete after a restart.
     */
    void withOwnLog(int partition, Runnable then) {
        applyNewRing();
        if (currentRing == null || currentRing.log(partition).shared()) {
            then.run();
        } else {
            recovery.openThen(partition, then);
        }
    }

    /** Whether the partition's log is known to have no entry on this store. */
    boolean isDormant(int partition) {
        Ring ring = currentRing;
        return ring != null
                && (!ring.isHolder(partition, context.storeId()) || !isPermanent(ring, ring.log(partition)))
                && !recovery.isOpening(partition);
    }

    @Override
    public boolean isRunning(int number) {
        return groups.containsKey(number);
    }

    @Override
    public void refreshMembership(int number) {
        applyRing(ring(), number);
    }

    @Override
    public boolean isHandedOverTo(LogLayout log) {
        return log.partitions.stream().allMatch(partition -> node.handedOverTo().get(partition) == log.name.epoch());
    }

    @Override
    public void start(Ring ring, LogLayout log, PersistedGroup persisted) {
        usage.markStarted();
        RaftReplica group = new RaftReplica(
                node.contexts(),
                log,
                GroupMembers.of(ring, log.name.head()),
                persisted,
                epoch -> onHandedOver(log, epoch));
        groups.put(log.number(), group);
        group.open(persisted, successorEpoch(ring, log.name));
        if (!fullDisks.isEmpty()) {
            group.submit(new Event.DisksFull(fullDisks));
        }
        if (!warmingUp.isEmpty()) {
            group.submit(new Event.WarmingUp(warmingUp, false));
        }
        Map<String, ByteString> early = earlyMessages.remove(log.number());
        if (early != null) {
            early.forEach((from, message) -> deliver(log.number(), from, message));
        }
        if (ring.isHandedOver(log.name.head()) || ring.members().size() == 1) {
            group.tasks.run(group::requestElection);
        }
    }

    private void onHandedOver(LogLayout log, long successorEpoch) {
        log.partitions.forEach(partition -> node.handedOverTo().accumulateAndGet(partition, successorEpoch, Math::max));
        node.loops().forEach(LoopRaftGroups::openSuccessorsSoon);
    }

    /**
     * For a partition without a running log. If its previous log is closed, it has what the first entry of the next one stands for.
     *
     * <p><b>Must</b>: it is a source before that log starts. Two replicas could otherwise each wait for a log that the other has closed.
     */
    StoredIndex storedBetweenLogs(int partition) {
        long next = node.handedOverTo().get(partition);
        boolean closed = currentRing != null
                && currentRing.isHandedOver(partition)
                && currentRing.log(partition).epoch() == next
                && !context.stateMachines().apply(partition).damaged();
        return closed ? new StoredIndex(next, PersistedGroup.HANDOVER_INDEX, false) : StoredIndex.NONE;
    }

    /** Thread-safe. */
    private void openSuccessorsSoon() {
        if (successorsDue.compareAndSet(false, true)) {
            loop().post(() -> {
                successorsDue.set(false);
                applyNewRing();
                openEagerGroups();
            });
        }
    }

    /** A store that a forced recovery excluded has no current ring. Its operations in flight end under the last one. */
    Ring ring() {
        Ring ring = setup.node().rings().get();
        return ring != null ? ring : Objects.requireNonNull(currentRing, "a Raft group is running without a ring");
    }

    // --- messages and operations

    void receive(int number, String from, ByteString message) {
        applyNewRing();
        relieveMemory();
        lastMessageTick = ticks;
        deliver(number, from, message);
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

    /** A message from another replica starts a dormant log. */
    private void deliver(int number, String from, ByteString message) {
        if (groups.containsKey(number)) {
            deliverIfRunning(number, from, message);
        } else {
            recovery.openThen(number, () -> deliverIfRunning(number, from, message));
        }
    }

    private void deliverIfRunning(int number, String from, ByteString message) {
        if (groups.get(number) instanceof RaftReplica group && !stopped) {
            try {
                group.receive(from, message);
            } catch (MalformedMessageException bad) {
                context.peers().reportMalformed(from, bad);
            }
        } else if (message.size() <= EARLY_MESSAGE_BYTES
                && currentRing != null
                && currentRing.isHandedOver(RaftLog.head(number))) {
            earlyMessages
                    .computeIfAbsent(number, _ -> new TreeMap<>())
                    .put(from, ByteString.copyFrom(message.asReadOnlyByteBuffer()));
        }
    }

    /**
     * <b>Must</b>: each log of the partition has recorded the damage. The logs watch only their heads, whose damage is cleared
     * first.
     */
    boolean hasRecordedDamage(int partition) {
        Ring ring = currentRing;
        if (!context.stateMachines().apply(partition).damaged()) {
            return true;
        }
        return ring != null
                && hasRecordedDamage(ring.log(partition), partition)
                && (!ring.isHandedOver(partition) || hasRecordedDamage(ring.previousLog(partition), partition));
    }

    private boolean hasRecordedDamage(LogName log, int partition) {
        if (log.head() != partition) {
            return !context.stateMachines().apply(log.head()).damaged();
        }
        return running(log) instanceof RaftReplica group ? !group.hasLostData() : isDormant(partition);
    }

    /** A client operation was routed to this node. */
    void requestArrived() {
        shutdown.requestArrived();
        relieveMemory();
    }

    boolean isStopped() {
        return stopped;
    }

    boolean takesRequests() {
        return !stopped && !leaving;
    }
}
