package io.kvcluster.node;

import io.kvcluster.node.access.RingGate;
import io.kvcluster.node.admin.MoveReport;
import io.kvcluster.node.backup.Archiver;
import io.kvcluster.node.backup.BackupEvents;
import io.kvcluster.node.backup.BackupServices;
import io.kvcluster.node.backup.Backups;
import io.kvcluster.node.backup.CutBarrier;
import io.kvcluster.node.command.ClusterState;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyService;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.RequestContext;
import io.kvcluster.node.consensus.GroupEvents;
import io.kvcluster.node.consensus.GroupSettings;
import io.kvcluster.node.consensus.RaftGroups;
import io.kvcluster.node.coordinator.Coordination;
import io.kvcluster.node.coordinator.MissedWrites;
import io.kvcluster.node.coordinator.NodeHlc;
import io.kvcluster.node.coordinator.OperationEvents;
import io.kvcluster.node.coordinator.OperationSettings;
import io.kvcluster.node.coordinator.RingPolicies;
import io.kvcluster.node.feed.FeedSettings;
import io.kvcluster.node.feed.Watches;
import io.kvcluster.node.feed.journal.JournalService;
import io.kvcluster.node.history.HistoryStart;
import io.kvcluster.node.history.StoreHistory;
import io.kvcluster.node.link.Checkpoints;
import io.kvcluster.node.link.LinkLedger;
import io.kvcluster.node.link.LinkServices;
import io.kvcluster.node.link.LinkSettings;
import io.kvcluster.node.link.Links;
import io.kvcluster.node.link.RemoteCluster;
import io.kvcluster.node.lookup.Lookups;
import io.kvcluster.node.membership.AddressBook;
import io.kvcluster.node.membership.LocalState;
import io.kvcluster.node.membership.Members;
import io.kvcluster.node.membership.Membership;
import io.kvcluster.node.membership.Readiness;
import io.kvcluster.node.membership.RingKeeper;
import io.kvcluster.node.peer.DataInUse;
import io.kvcluster.node.peer.NodeContext;
import io.kvcluster.node.peer.PeerConfig;
import io.kvcluster.node.peer.PeerContext;
import io.kvcluster.node.peer.PeerNetwork;
import io.kvcluster.node.peer.RequestTable;
import io.kvcluster.node.peer.clock.CorrectedClock;
import io.kvcluster.node.redis.ScriptThreads;
import io.kvcluster.node.repair.LinkFloors;
import io.kvcluster.node.repair.NodeRepair;
import io.kvcluster.node.repair.RaftProgress;
import io.kvcluster.node.repair.RepairConfig;
import io.kvcluster.node.repair.RepairContext;
import io.kvcluster.node.repair.RepairEvents;
import io.kvcluster.node.repair.SiblingCensus;
import io.kvcluster.node.replica.EpochGate;
import io.kvcluster.node.replica.PartitionReplica;
import io.kvcluster.node.replica.ReplicaEvents;
import io.kvcluster.node.replica.Replicas;
import io.kvcluster.node.replica.StoreEventRouter;
import io.kvcluster.node.replica.StoredIndex;
import io.kvcluster.node.replica.TimestampSuffix;
import io.kvcluster.node.resolver.Resolvers;
import io.kvcluster.node.seams.Archive;
import io.kvcluster.node.seams.Environment;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.Transport;
import io.kvcluster.node.seams.memory.MemoryBudget;
import io.kvcluster.node.storage.RecordStore;
import io.kvcluster.node.storage.Store;
import io.kvcluster.node.storage.StoreConfig;
import io.kvcluster.node.storage.StoreListener;
import io.kvcluster.node.storage.index.IndexFactory;
import io.kvcluster.node.storage.log.LogReport;
import io.kvcluster.node.storage.log.LogSpace;
import io.kvcluster.node.storage.log.StoreException;
import io.kvcluster.node.transaction.Transactions;
import io.kvcluster.node.version.Actor;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.proto.peer.PeerFrame;
import io.kvcluster.resolver.ConflictResolver;
import io.kvcluster.ring.Ring;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The store, ring, peers and data plane of a node, wired in startup order on an {@link Environment} and a {@link
 * Transport}. {@link Node} runs one as a process; the simulation runs many in virtual time.
 *
 * <p>The packages have no import cycle, but three pairs of components call each other at run time. In each, the Raft
 * groups are created first, and reach the other component through {@link RaftGroups.Callbacks}, only after {@link
 * #start}:
 *
 * <ul>
 *   <li>Transactions propose entries to the groups, and a group that wins an election begins their term.
 *   <li>Repair asks the groups how far they have stored their logs, and a replica that lags too far asks repair for the
 *       leader's records.
 *   <li>Client commands run on the groups, and a group that finds an abandoned fence sends a strong read through the
 *       client gate ({@link #resolveFence}).
 * </ul>
 */
public final class NodeCore {
    private static final int SERVICE_MAILBOX = 65_536;
    private static final long FENCE_NANOS = 2_000_000_000;

    /**
     * The node's external dependencies.
     *
     * @param peers the peer transport; the caller starts and closes it
     * @param resolvers custom conflict resolvers by name
     * @param restore the archive from which the cluster's initial data is restored
     */
    public record Dependencies(
            Environment environment,
            IndexFactory indexes,
            Transport<PeerFrame> peers,
            Map<String, ConflictResolver> resolvers,
            Optional<Archiver.Target> backup,
            Optional<Archive> restore,
            RemoteCluster remote,
            ScriptThreads scripts) {

        /** Without custom resolvers, archives, scripts and access to other clusters. */
        public Dependencies(Environment environment, IndexFactory indexes, Transport<PeerFrame> peers) {
            this(
                    environment,
                    indexes,
                    peers,
                    Map.of(),
                    Optional.empty(),
                    Optional.empty(),
                    RemoteCluster.NONE,
                    ScriptThreads.OFF);
        }
    }

    /**
     * The node's identity and limits.
     *
     * @param address the address by which the ring and peers know this node
     * @param loops number of core loops; partition p belongs to loop p mod loops
     */
    public record Settings(
            String name,
            String address,
            int loops,
            StoreConfig store,
            PeerConfig peers,
            OperationSettings operations,
            RepairConfig repair,
            GroupSettings groups,
            FeedSettings feed,
            LinkSettings link) {}

    /**
     * Event listeners. They run on the node's loops and must be fast.
     *
     * @param membership notified on the ring loop when this store's membership changes
     */
    public record Listeners(
            StoreListener store,
            OperationEvents operations,
            ReplicaEvents replicas,
            RepairEvents repair,
            GroupEvents groups,
            Consumer<Membership> membership) {
        /** Without repair and Raft listeners. */
        public Listeners(
                StoreListener store,
                OperationEvents operations,
                ReplicaEvents replicas,
                Consumer<Membership> membership) {
            this(store, operations, replicas, RepairEvents.NONE, GroupEvents.NONE, membership);
        }
    }

    private final Listeners listeners;
    private final Environment environment;
    private final Settings settings;
    private final List<Loop> loops;
    private final Loop ringLoop;
    private final Loop peerLoop;
    private final Store store;
    private final LocalState self;
    private final RingKeeper keeper;
    private final NodeHlc hlc;
    private final AddressBook addresses;
    private final PeerNetwork peers;
    private final Members members;
    private final RingPolicies policies;
    private final List<PartitionReplica> replicas;
    private final Coordination coordination;
    private final RingGate clients;
    private final NodeRepair repair;
    private final RaftGroups groups;
    private final Transactions transactions;
    private final Watches watches;
    private final CutBarrier barrier;
    private final Backups backups;
    private final Links links;
    private final SiblingCensus siblings;
    private final Lookups lookups;
    private final StoreHistory history;
    private final HistoryStart historyStart;
    private final RequestTable requests;

    /**
     * Opens the store and wires the components. Blocks while the log is recovered. No traffic flows before {@link
     * #start}.
     *
     * @param readiness reported to peers
     */
    public NodeCore(
            Dependencies world, Settings settings, NodeComponents components, Listeners listeners, Readiness readiness)
            throws StoreException {
        this.listeners = listeners;
        this.environment = world.environment();
        this.settings = settings;

        // 1. The store. Its index may still be rebuilding when it opens.
        loops = List.copyOf(environment.newCoreLoops(settings.loops(), Limits.LOOP_MAILBOX));
        StoreEventRouter findings = new StoreEventRouter(settings.store().partitions(), listeners.store());
        store = Store.open(settings.store(), environment, world.indexes(), loops.toArray(Loop[]::new), findings);
        RecordStore records = components.records(store);

        // 2. The ring and the peers.
        ringLoop = environment.newLoop("ring", SERVICE_MAILBOX);
        peerLoop = environment.newLoop("peer", SERVICE_MAILBOX);
        DataDirectory identity = new DataDirectory(store);
        self = localState(identity, readiness);
        keeper = new RingKeeper(identity, environment.disk(), ringLoop);
        CorrectedClock time = new CorrectedClock(environment.clock());
        hlc = new NodeHlc(time, records.hlcFloor());
        peers = newPeers(world.peers(), time);
        addresses = new AddressBook(self.storeId(), environment.disk(), ringLoop, peers::setTargets);
        members = new Members(self, keeper, peers::reports, addresses::ownAddress, environment.clock());
        NodeContext node = new NodeContext(
                self.storeId(), environment.clock(), keeper::current, loops, peers, environment.memory());

        // 3. The data plane. Raft and repair stop if a forced recovery excludes this store.
        policies = new RingPolicies(keeper::current);
        replicas = newReplicas(records, findings);
        NodeContext unlessExcluded = node.withRings(keeper::currentUnlessExcluded);
        historyStart = new HistoryStart(environment.disk(), ringLoop, () -> Hlc.millis(hlc.current()));
        groups = newGroups(unlessExcluded, world.backup());
        transactions = newTransactions(unlessExcluded, world.scripts());
        history =
                new StoreHistory(store, environment.disk(), environment.clock().wallMillis(), ringLoop);
        Checkpoints checkpoints = new Checkpoints(keeper::current, replicas.size());
        repair = components.repair(repairSetup(unlessExcluded, checkpoints), listeners.repair());
        links = new Links(linkServices(unlessExcluded, world.remote(), checkpoints));
        barrier = newBarrier(unlessExcluded, world.backup());
        coordination = new Coordination(coordinationSetup(node, world.resolvers()), listeners.operations());
        watches = newWatches(unlessExcluded, world.backup().isPresent());
        siblings = new SiblingCensus(
                unlessExcluded,
                replicas.stream().map(PartitionReplica::feed).toList(),
                repair,
                this::countWrites,
                this::nowMillis);
        backups = new Backups(backupServices(unlessExcluded), world.backup(), world.restore(), repair::hold);
        clients = new RingGate(
                settings.name(),
                keeper,
                KeyService.of(coordination.handler(), coordination.keys(), coordination.finder(), watches));

        // 4. The handlers of peer requests.
        requests = new RequestTable(new RequestTable.Setup(node, replicas.size(), listeners.operations()::overloaded));
        coordination.serve(requests);
        repair.registerHandlers(requests);
        groups.serve(requests);
        transactions.serve(requests);
        watches.register(requests);
        links.register(requests);
        barrier.register(requests);
        lookups = new Lookups(unlessExcluded);
        lookups.register(requests);
    }

    private LocalState localState(DataDirectory identity, Readiness readiness) {
        return new LocalState(
                settings.name(),
                settings.address(),
                identity,
                () -> store.report().durableLsn(),
                readiness,
                () -> store.space() != LogSpace.AVAILABLE);
    }

    private PeerNetwork newPeers(Transport<PeerFrame> transport, CorrectedClock time) {
        return new PeerNetwork(
                settings.peers(),
                new PeerContext(
                        self,
                        keeper,
                        hlc,
                        transport,
                        environment.clock(),
                        time,
                        environment.newRandom("peers"),
                        peerLoop,
                        loops,
                        environment.memory()));
    }

    private List<PartitionReplica> newReplicas(RecordStore records, StoreEventRouter findings) {
        // Each incarnation is a new actor, so that no dot is reused after a crash.
        Actor actor = new Actor(store.identity().storeId(), store.identity().incarnation());
        Replicas.Shared shared = new Replicas.Shared(
                actor,
                records,
                findings,
                new EpochGate(keeper::current, self.storeId()),
                policies,
                hlc::newClock,
                hlc,
                new TimestampSuffix(keeper::current, self.storeId()),
                listeners.replicas());
        return Replicas.of(settings.store().partitions(), loops, environment.memory(), shared);
    }

    private RaftGroups newGroups(NodeContext node, Optional<Archiver.Target> backup) {
        RaftGroups.Setup setup = new RaftGroups.Setup(
                node,
                policies,
                replicas,
                new RaftGroups.Storage(
                        store.raftLog(),
                        new RaftGroups.Disk(
                                store::space, store::headroomBytes, store::spareBytes, store::reclaimUrgently),
                        store::hasInternalRecords,
                        store::hasTypedRecords),
                new RaftGroups.Callbacks(
                        this::startStateTransfer,
                        this::resolveFence,
                        this::announce,
                        log -> transactions().beginTerm(log),
                        () -> transactions().measureReceipts()),
                () -> environment.newRandom("groups"),
                settings.groups(),
                roundIntervalMillis(backup));
        return new RaftGroups(setup, listeners.groups());
    }

    private static long roundIntervalMillis(Optional<Archiver.Target> backup) {
        return backup.map(target -> target.settings().roundInterval().toMillis())
                .orElse(0L);
    }

    private CutBarrier newBarrier(NodeContext node, Optional<Archiver.Target> backup) {
        return new CutBarrier(
                new CutBarrier.Setup(
                        node,
                        hlc,
                        replicas.getFirst().feed(),
                        groups::mayHaveTransactions,
                        groups::terms,
                        roundIntervalMillis(backup),
                        backup.map(Archiver.Target::events).orElse(new BackupEvents() {})),
                replicas.size());
    }

    private Transactions newTransactions(NodeContext node, ScriptThreads scripts) {
        return new Transactions(new Transactions.Setup(
                node,
                groups,
                replicas,
                store::volumeBytes,
                settings.groups().receiptMillis(),
                this::historyStartMillis,
                scripts));
    }

    private RepairContext repairSetup(NodeContext node, LinkFloors linkFloors) {
        return new RepairContext(
                node,
                replicas.stream().map(PartitionReplica::repair).toList(),
                store.hints(),
                store,
                environment.newRandom("repair"),
                settings.repair(),
                self::publishDrainedEpoch,
                groupProgress(groups),
                linkFloors);
    }

    private LinkServices linkServices(NodeContext node, RemoteCluster remote, Checkpoints checkpoints) {
        return new LinkServices(
                node,
                settings.link(),
                remote,
                checkpoints,
                new LinkLedger(environment.disk(), ringLoop, history, checkpoints),
                replicas,
                policies,
                hlc,
                missedWrites(repair),
                repair,
                groups::hasWholeLog,
                transactions);
    }

    private Coordination.Setup coordinationSetup(NodeContext node, Map<String, ConflictResolver> byName) {
        Resolvers resolvers = new Resolvers(
                byName, environment.newWorker("resolver", Resolvers.THREADS, Resolvers.QUEUE), listeners.operations());
        return new Coordination.Setup(
                settings.name(),
                node,
                policies,
                replicas,
                hlc,
                settings.operations(),
                new Coordination.Custom(policies::resolver, resolvers),
                missedWrites(repair),
                groups,
                transactions,
                links.synchronous(),
                barrier);
    }

    private Watches newWatches(NodeContext node, boolean archived) {
        JournalService.Setup setup = new JournalService.Setup(
                node,
                replicas.stream().map(PartitionReplica::feed).toList(),
                journalGroups(groups),
                repair::coverage,
                coordination.records(),
                archived);
        return new Watches(settings.name(), setup, settings.feed(), environment.newRandom("feed"), this::nowMillis);
    }

    private BackupServices backupServices(NodeContext node) {
        return new BackupServices(
                environment,
                node,
                replicas.stream().map(PartitionReplica::feed).toList(),
                watches.recordFeeds(),
                coordination.importer(),
                barrier,
                hlc::current,
                peers::reports,
                new BackupServices.Origin(
                        history,
                        links::importedMillis,
                        store::requiresClientAuth,
                        this::isLowOnSpace,
                        groups::mayHaveTransactions,
                        groups::knownLeader,
                        partition -> groups.health().leaderless().contains(partition),
                        hlc::aheadMillis));
    }

    private long historyStartMillis() {
        Ring ring = keeper.current();
        return ring == null ? Long.MAX_VALUE : historyStart.millis(ring);
    }

    private boolean isLowOnSpace() {
        LogReport log = store.report().log();
        return log.diskFull() || log.diskFreeBytes() < log.diskTotalBytes() / 5;
    }

    private static JournalService.Groups journalGroups(RaftGroups groups) {
        return new JournalService.Groups() {
            @Override
            public boolean hasWholeLog(int partition) {
                return groups.hasWholeLog(partition);
            }

            @Override
            public @Nullable String leader(int partition) {
                return groups.leader(partition);
            }

            @Override
            public void confirmLeadership(int partition, Consumer<Boolean> then) {
                groups.confirmLeadership(partition, then);
            }
        };
    }

    /** <b>Must</b>: a transaction counts until its slots are empty, even if its client has gone. A switchover would otherwise split it. */
    private void countWrites(IntConsumer done) {
        coordination.countWrites(writes -> groups.countUnfinished(unfinished -> done.accept(writes + unfinished)));
    }

    private void announce(DataInUse data) {
        self.use(data);
        peers.resendHellos();
    }

    private static RaftProgress groupProgress(RaftGroups groups) {
        return new RaftProgress() {
            @Override
            public boolean lacksEntriesBefore(int partition, long changedEpoch) {
                return groups.lacksEntriesBefore(partition, changedEpoch);
            }

            @Override
            public StoredIndex storedIndex(int partition) {
                return groups.storedIndex(partition);
            }

            @Override
            public void onStateTransferred(int partition, String peer, StoredIndex copied) {
                groups.onRepairCompleted(partition, peer, copied);
            }

            @Override
            public boolean hasRecordedDamage(int partition) {
                return groups.hasRecordedDamage(partition);
            }
        };
    }

    /** State transfer uses anti-entropy repair to copy the records. */
    private void startStateTransfer(int partition, String storeId) {
        repair.requestStateTransfer(partition, storeId);
    }

    /**
     * A strong read makes the leader complete the key's promotion, which resolves the fence. The result is discarded.
     */
    private void resolveFence(int partition, Key key) {
        long deadline = environment.clock().nanos() + FENCE_NANOS;
        RequestContext request = new RequestContext(ConsistencyLevel.STRONG, deadline, "", false, null);
        clients.handle(new Command.Get(key, request), _ -> {});
    }

    private static MissedWrites missedWrites(NodeRepair repair) {
        return new MissedWrites() {
            @Override
            public void storeHint(int partition, Key key, byte[] record, long timestamp, String storeId) {
                repair.storeHint(partition, key, record, timestamp, storeId);
            }

            @Override
            public void markDirty(int partition, String storeId) {
                repair.markDirty(partition, storeId);
            }
        };
    }

    /**
     * Starts serving clients and peers. Call once.
     *
     * @throws IOException if the stored ring cannot be read
     */
    public void start() throws IOException {
        start(Optional.empty());
    }

    /**
     * See {@link #start()}.
     *
     * @param mounted the ring from the mounted file, which may be newer than the stored one
     */
    public void start(Optional<Ring> mounted) throws IOException {
        coordination.open();
        if (store.hasInternalRecords()) {
            self.use(DataInUse.INTERNAL_RECORDS);
        }
        if (store.hasTypedRecords()) {
            self.use(DataInUse.TYPES);
        }
        peers.start(requests);
        keeper.listen(ringLoop, addresses::onRingAdopted);
        keeper.listen(ringLoop, historyStart::onRing);
        keeper.listenMembership(ringLoop, listeners.membership());
        addresses.open();
        keeper.open(mounted);
        barrier.start();
        backups.archiver().ifPresent(Archiver::start);
        repair.start();
        keeper.listen(ringLoop, ring -> repair.ringAdopted());
        groups.start();
        links.start(watches.recordFeeds(), this::countWrites);
        keeper.listen(ringLoop, _ -> links.ringAdopted());
        keeper.listen(ringLoop, _ -> siblings.ringAdopted());
        siblings.ringAdopted();
    }

    /**
     * Transfers Raft leadership, then asks peers to stop sending requests, so that a graceful shutdown fails no
     * operations. Thread-safe.
     *
     * @param done runs on completion or timeout
     */
    public void prepareShutdown(Runnable done) {
        watches.close();
        groups.prepareShutdown(() -> peers.beginGracefulShutdown(done));
    }

    /** Refuses new client commands and closes the peer connections. Thread-safe. */
    public void stopServing() {
        coordination.close();
        barrier.stop();
        backups.archiver().ifPresent(Archiver::stop);
        links.stop();
        watches.close();
        groups.stop();
        repair.stop();
        peers.stop();
    }

    /** Call after {@link #stopServing}. Flushes queued writes, then runs {@code done} on one of the store's threads. */
    public void close(Runnable done) {
        store.close(done);
    }

    /**
     * Makes the idempotency keys that callers have used so far available again. Only for a ring of one member, and
     * until the node restarts. Thread-safe.
     */
    void forgetIdempotencyKeys() {
        long now = hlc.current();
        hlc.advancePast(now);
        transactions.forgetKeysUpTo(now);
    }

    public Backups backups() {
        return backups;
    }

    public Links links() {
        return links;
    }

    public SiblingCensus siblings() {
        return siblings;
    }

    public Lookups lookups() {
        return lookups;
    }

    public ClusterState clusterState() {
        return coordination.state();
    }

    /** The cluster's time, by which values expire. Thread-safe. */
    public long nowMillis() {
        return Hlc.millis(hlc.current());
    }

    /** See {@link NodeHlc#aheadMillis}. Thread-safe. */
    long hlcAheadMillis() {
        return hlc.aheadMillis();
    }

    public Watches watches() {
        return watches;
    }

    public KeyService clients() {
        return clients;
    }

    /** Indexed by partition. Use each replica only on its partition's loop. */
    public List<PartitionReplica> replicas() {
        return replicas;
    }

    public NodeRepair repair() {
        return repair;
    }

    public MoveReport moves() {
        return new MoveReport(store, keeper, repair, groups);
    }

    public Transactions transactions() {
        return transactions;
    }

    public RaftGroups groups() {
        return groups;
    }

    public RingKeeper keeper() {
        return keeper;
    }

    public AddressBook addresses() {
        return addresses;
    }

    public Members members() {
        return members;
    }

    public PeerNetwork peers() {
        return peers;
    }

    public Store store() {
        return store;
    }

    public MemoryBudget memory() {
        return environment.memory();
    }

    /** Partition p belongs to loop p mod size. */
    public List<Loop> loops() {
        return loops;
    }

    /** The loop of the ring keeper. Its tasks may block. */
    Loop ringLoop() {
        return ringLoop;
    }

    Loop peerLoop() {
        return peerLoop;
    }
}
