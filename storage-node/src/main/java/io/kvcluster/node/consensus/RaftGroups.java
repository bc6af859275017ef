package io.kvcluster.node.consensus;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.coordinator.GroupLeaders;
import io.kvcluster.node.peer.DataInUse;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.peer.NodeContext;
import io.kvcluster.node.peer.PeerRequest;
import io.kvcluster.node.peer.RequestTable;
import io.kvcluster.node.replica.PartitionReplica;
import io.kvcluster.node.replica.StoredIndex;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.node.storage.log.LogSpace;
import io.kvcluster.node.storage.raft.RaftLog;
import io.kvcluster.node.version.ConflictPolicy;
import io.kvcluster.proto.feed.ReplicaTerm;
import io.kvcluster.proto.peer.PeerMessage.BodyCase;
import io.kvcluster.proto.raft.GroupHeartbeats;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The entry point of this package: routes calls to the Raft groups on each partition's loop. */
public final class RaftGroups implements GroupLeaders {
    /** Recent promotions may take this fraction of the memory for Raft entries, in addition to it. */
    private static final int RECENT_PROMOTIONS_DIVISOR = 32;

    /**
     * Dependencies.
     *
     * @param replicas indexed by partition
     * @param randoms creates one random generator per loop
     * @param markerMillis the distance between the markers that an archive needs; 0 if the node has none
     */
    public record Setup(
            NodeContext node,
            Supplier<ConflictPolicy> policies,
            List<PartitionReplica> replicas,
            Storage storage,
            Callbacks callbacks,
            Supplier<RandomGenerator> randoms,
            GroupSettings settings,
            long markerMillis) {
        public Setup {
            replicas = List.copyOf(replicas);
        }
    }

    public record Storage(
            RaftLog log, Disk disk, BooleanSupplier hasInternalRecords, BooleanSupplier hasTypedRecords) {}

    /** The state of the volume. The components are the methods of {@code storage.log.Log} with these names. Thread-safe. */
    public record Disk(
            Supplier<LogSpace> space, LongSupplier headroomBytes, LongSupplier spareBytes, Runnable reclaimUrgently) {}

    /**
     * Work that the groups delegate to the rest of the node.
     *
     * @param announce reports this to the peers from then on; runs on any thread
     * @param gates called on the partition's loop when this store becomes its leader
     * @param measureReceipts called periodically on the first loop, once this store has an internal record
     */
    public record Callbacks(
            StateTransfers stateTransfers,
            FencedKeys fenced,
            Consumer<DataInUse> announce,
            Function<TermLog, KeyGate> gates,
            Runnable measureReceipts) {}

    /** Starts state transfers. Called on the partition's loop. */
    public interface StateTransfers {
        /** Copies all of the partition's records from the other store. {@link #onRepairCompleted} reports completion. */
        void start(int partition, String storeId);
    }

    /** Receives keys that have stayed fenced without a completed promotion. Called on the partition's loop. */
    public interface FencedKeys {
        void onAbandonedFence(int partition, Key key);
    }

    /**
     * Current state and counters since startup.
     *
     * @param led groups that this store leads
     * @param leaderless local groups without a known leader
     * @param lag the largest follower lag, in entries, among the groups that this store leads
     * @param electionsWon elections won
     * @param keysPromoted keys promoted
     * @param stateTransfers state transfers started
     */
    public record Report(
            int led, int leaderless, long lag, long electionsWon, long keysPromoted, long stateTransfers) {}

    /**
     * The partitions whose groups cannot serve here, by cause.
     *
     * @param leaderless without a known leader for several seconds
     * @param incomplete this replica lost data, and no leader has restored it yet
     * @param stalled led here, and unable to commit for several seconds
     * @param catchingUp the node has just started, and a replica still lacks committed entries
     * @param usesRaft this node takes part in at least one group
     */
    public record Health(
            List<Integer> leaderless,
            List<Integer> incomplete,
            List<Integer> stalled,
            boolean usesRaft,
            boolean catchingUp) {
        static final Health STARTING = new Health(List.of(), List.of(), List.of(), false, true);

        public Health {
            leaderless = List.copyOf(leaderless);
            incomplete = List.copyOf(incomplete);
            stalled = List.copyOf(stalled);
        }
    }

    private final Setup setup;
    private final RaftUsage usage;
    private final GroupStats stats;
    private final FollowedLeaders followed;
    private final RaftMemory memory;
    private final List<LoopRaftGroups> loops = new ArrayList<>();

    public RaftGroups(Setup setup, GroupEvents events) {
        this.setup = setup;
        this.usage = new RaftUsage(setup.node(), setup.callbacks().announce());
        this.stats = new GroupStats(setup.node().storeId(), setup.replicas().size(), events);
        this.followed = new FollowedLeaders(setup.replicas().size());
        Disk disk = setup.storage().disk();
        PromotionBudget.Granted granted = new PromotionBudget.Granted(new AtomicLong(), new AtomicLong());
        this.memory = new RaftMemory(
                setup.settings().memoryBytes(),
                disk.headroomBytes(),
                setup.node().memory().account(MemoryUse.RAFT));
        LoopRaftGroups.Node node = new LoopRaftGroups.Node(
                new ArrayList<>(), loops, new AtomicLongArray(setup.replicas().size()));
        for (int i = 0; i < setup.node().loops().size(); i++) {
            int index = i;
            RandomGenerator random = setup.randoms().get();
            long memoryBytes =
                    setup.settings().memoryBytes() / setup.node().loops().size();
            RaftContext context = new RaftContext(
                    setup.node().storeId(),
                    setup.node().loops().get(i),
                    setup.node().clock(),
                    random,
                    setup.settings(),
                    setup.node().peers(),
                    () -> loops.get(index).ring(),
                    setup.policies(),
                    partition -> setup.replicas().get(partition).stateMachine(),
                    setup.storage().log(),
                    disk.space(),
                    new PromotionBudget(disk, setup.node().clock(), granted),
                    new RecentPromotions(
                            memoryBytes / RECENT_PROMOTIONS_DIVISOR,
                            setup.node().memory().account(MemoryUse.RAFT),
                            setup.node().clock()),
                    memory,
                    new EntryLoader(setup.storage().log(), memory),
                    setup.callbacks().stateTransfers(),
                    stats,
                    new ReplicationDelays(random),
                    new LeadershipChecks(
                            setup.node().loops().get(i),
                            setup.node().clock(),
                            setup.node().peers()),
                    new HeartbeatBatches(setup.node().peers()),
                    followed,
                    usage,
                    setup.callbacks().gates(),
                    () -> loops.get(index).shares());
            node.contexts().add(context);
            loops.add(new LoopRaftGroups(i, setup, context, node));
        }
    }

    /** Call once, from any thread. */
    public void start() {
        loops.forEach(loop -> loop.loop().post(loop::start));
    }

    /**
     * Transfers all leaderships. Call before {@link #stop}, from any thread.
     *
     * @param done runs on completion or timeout
     */
    public void transferLeadership(Runnable done) {
        onEveryLoop(LoopRaftGroups::transferLeadership, done);
    }

    /**
     * Transfers the leaderships, and then refuses operations even if one returns, because the links may close before a new
     * proposal is decided. Thread-safe.
     */
    public void prepareShutdown(Runnable done) {
        onEveryLoop(LoopRaftGroups::prepareShutdown, done);
    }

    private void onEveryLoop(BiConsumer<LoopRaftGroups, Runnable> step, Runnable done) {
        AtomicInteger busy = new AtomicInteger(loops.size());
        for (LoopRaftGroups loop : loops) {
            loop.loop()
                    .post(() -> step.accept(loop, () -> {
                        if (busy.decrementAndGet() == 0) {
                            done.run();
                        }
                    }));
        }
    }

    /** Thread-safe. */
    public void stop() {
        loops.forEach(loop -> loop.loop().post(loop::stop));
    }

    public void serve(RequestTable table) {
        table.registerPartitionService(
                BodyCase.GROUP_MESSAGE,
                request -> loopOf(request.partition())
                        .receive(
                                RaftLog.number(
                                        request.partition(), request.message().getSharedLog()),
                                request.storeId(),
                                request.message().getGroupMessage()));
        table.registerPartitionService(BodyCase.GROUP_HEARTBEATS, this::receiveHeartbeats);
        table.registerNodeService(BodyCase.CONFIRM_REQUEST, followed::serve);
        table.registerPartitionService(
                BodyCase.FENCE_REQUEST,
                new FenceRequests(
                        setup.replicas(), partition -> loopOf(partition).promotions())::serve);
    }

    /** A batch concerns several loops if the sender has another number of loops. */
    private void receiveHeartbeats(PeerRequest request) throws MalformedMessageException {
        GroupHeartbeats batch = request.message().getGroupHeartbeats();
        HeartbeatBatches.validate(batch, setup.replicas().size());
        BitSet concerned = new BitSet();
        for (int i = 0; i < batch.getPartitionsCount(); i++) {
            concerned.set(batch.getPartitions(i) % loops.size());
        }
        for (int i = concerned.nextSetBit(0); i >= 0; i = concerned.nextSetBit(i + 1)) {
            LoopRaftGroups groups = loops.get(i);
            if (groups.loop().isCurrent()) {
                groups.receive(request.storeId(), batch);
            } else {
                // A full mailbox drops the batch, like any other Raft message.
                boolean _ = groups.loop().offer(() -> groups.receive(request.storeId(), batch));
            }
        }
    }

    /**
     * A repair session copied all records that the peer held when it had stored the entries up to this index. Call on
     * the partition's loop.
     */
    public void onRepairCompleted(int partition, String peer, StoredIndex copied) {
        sharesOf(partition).onRepairCompleted(partition, peer, copied);
    }

    /** Call on the partition's loop. */
    public StoredIndex storedIndex(int partition) {
        return sharesOf(partition).storedIndex(partition);
    }

    /**
     * Whether the stored records may lack a write that was committed before the partition changed at this epoch. Call
     * on the partition's loop.
     */
    public boolean lacksEntriesBefore(int partition, long changedEpoch) {
        return loopOf(partition).lacksEntriesBefore(partition, changedEpoch);
    }

    /**
     * Whether the replica knows every Raft entry that it has acknowledged. False while its log is being loaded, and after it
     * has lost entries. Call on the partition's loop.
     */
    public boolean hasWholeLog(int partition) {
        return sharesOf(partition).hasWholeLog(partition);
    }

    /** False while the partition is damaged and its group has not recorded that yet. Call on the partition's loop. */
    public boolean hasRecordedDamage(int partition) {
        return loopOf(partition).hasRecordedDamage(partition);
    }

    /** The terms of the open and complete replicas. A new term is listed before a vote in it is sent. Thread-safe. */
    public List<ReplicaTerm> terms() {
        return followed.terms();
    }

    /** See {@link RaftUsage#mayHaveTransactions}. Thread-safe. */
    public boolean mayHaveTransactions() {
        return usage.mayHaveTransactions();
    }

    /** The age of the oldest lock in the groups that this store leads; 0 for none. Thread-safe. */
    public long oldestLockMillis() {
        return loops.stream()
                .mapToLong(loop -> loop.shares().oldestLockMillis())
                .max()
                .orElse(0);
    }

    /** The stored slots and receipts. Thread-safe. */
    public long internalRecords() {
        return setup.replicas().stream()
                .mapToLong(replica -> replica.stateMachine().internalRecords())
                .sum();
    }

    /** Whether this store has an internal record, or an entry with several records. Thread-safe. */
    public boolean haveTransactionsStarted() {
        return usage.haveTransactionsStarted();
    }

    /** See {@link RaftUsage#mayHaveReceipts}. Thread-safe. */
    public boolean mayHaveReceipts() {
        return usage.mayHaveReceipts();
    }

    /** Counts the groups in which a transaction may be unfinished. {@code done} runs on a core loop. Thread-safe. */
    public void countUnfinished(IntConsumer done) {
        AtomicInteger sum = new AtomicInteger();
        onEveryLoop(
                (loop, counted) -> {
                    sum.addAndGet(loop.countUnfinished());
                    counted.run();
                },
                () -> done.accept(sum.get()));
    }

    /** Whether this replica lost data and has not been restored yet. Thread-safe. */
    public boolean isIncomplete(int partition) {
        return loops.stream().anyMatch(loop -> loop.incomplete().contains(partition));
    }

    /** The state of each partition of this store that moves or is handed over. Thread-safe. */
    public List<MovingGroup> moving() {
        return loops.stream().flatMap(loop -> loop.moving().stream()).toList();
    }

    /** Thread-safe. */
    public Report report() {
        return stats.report();
    }

    /** Thread-safe. */
    public Health health() {
        List<Health> all = loops.stream().map(LoopRaftGroups::health).toList();
        return new Health(
                sorted(all, Health::leaderless),
                sorted(all, Health::incomplete),
                sorted(all, Health::stalled),
                all.stream().anyMatch(Health::usesRaft),
                catchingUp());
    }

    /**
     * True from the start of the node until each of its groups has been loaded and has reached a leader's commit index,
     * but for at most a minute. A group that starts within that minute makes it true again until it has a leader.
     * Thread-safe.
     */
    public boolean catchingUp() {
        return loops.stream().anyMatch(loop -> loop.health().catchingUp());
    }

    private static List<Integer> sorted(List<Health> all, Function<Health, List<Integer>> partitions) {
        return all.stream()
                .map(partitions)
                .flatMap(List::stream)
                .distinct()
                .sorted()
                .toList();
    }

    /** Heap used by the entries of all groups. Thread-safe. */
    public long memoryBytes() {
        return memory.used();
    }

    public long memoryLimitBytes() {
        return setup.settings().memoryBytes();
    }

    /**
     * A group that this store leads.
     *
     * @param epoch the first part of the term: the epoch of the last membership change
     * @param election the second part of the term
     * @param lag the lag of the slowest member, in entries
     */
    public record LedGroup(int partition, long epoch, long election, long lag) {}

    /** Thread-safe. */
    public List<LedGroup> led() {
        return stats.led();
    }

    /** The store ID of the partition's leader; null if it is unknown or this store is not in the group. Thread-safe. */
    public @Nullable String knownLeader(int partition) {
        return stats.leader(partition);
    }

    /**
     * The store that leads more than half of the local groups. After a failover, the new leader becomes known one
     * partition at a time. Thread-safe.
     */
    public Optional<String> majorityLeader() {
        return stats.majorityLeader();
    }

    /**
     * Runs the task in a task of the group, with the gate of the current term, once this store leads the partition and knows
     * its locks. Otherwise refuses the requester. Call on the partition's loop.
     */
    public void inTerm(int partition, Requester requester, Consumer<KeyGate> task) {
        sharesOf(partition).withLeader(partition, requester, leader -> leader.inTerm(requester, task));
    }

    private LoopRaftGroups loopOf(int partition) {
        return loops.get(partition % loops.size());
    }

    private LoopShares sharesOf(int partition) {
        return loopOf(partition).shares();
    }

    // --- for coordinators

    @Override
    public @Nullable String leader(int partition) {
        return sharesOf(partition).leader(partition);
    }

    @Override
    public boolean holds(int partition, Key key, long version) {
        return sharesOf(partition).holds(partition, key, version);
    }

    @Override
    public Outcome.@Nullable Promotion recentPromotion(int partition, Key key) {
        return sharesOf(partition).recentPromotion(partition, key);
    }

    @Override
    public void whenLogIsStored(int partition, Consumer<Boolean> then) {
        sharesOf(partition).whenShown(partition, then);
    }

    @Override
    public void read(int partition, Key key, Callback response) {
        sharesOf(partition).withLeader(partition, response, leader -> leader.read(key, response));
    }

    @Override
    public void write(int partition, Write write, Callback response) {
        sharesOf(partition).withLeader(partition, response, leader -> leader.write(write, response));
    }

    @Override
    public void confirmLeadership(int partition, Consumer<Boolean> then) {
        sharesOf(partition).confirmLeadership(partition, then);
    }
}
