package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.CommandHandler;
import io.kvcluster.node.command.KeyFinder;
import io.kvcluster.node.command.KeyLister;
import io.kvcluster.node.peer.Peers;
import io.kvcluster.node.peer.RequestTable;
import io.kvcluster.node.replica.PartitionReplica;
import io.kvcluster.node.resolver.Resolvers;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.version.ConflictPolicy;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The entry point of this package: wires the coordinator and the handlers for other coordinators' requests. */
public final class Coordination {
    private final Coordinator coordinator;
    private final PeerRequests requests;
    private final LocalKeys localKeys;
    private final KeySearch finder;

    /**
     * Custom conflict resolvers.
     *
     * @param name supplies the active resolver's name, or null; called on any thread
     */
    public record Custom(Supplier<@Nullable String> name, Resolvers resolvers) {}

    /**
     * The rooms that it is wired to.
     *
     * @param rings the ring in use, null before the first; any thread
     * @param replicas by partition
     * @param custom null when there are no resolvers
     * @param loops partition p belongs to loop p mod size; each is one of the peers' asking loops
     * @param missed hears of writes that replicas missed
     * @param groups the partitions' Raft groups
     */
    public record Setup(
            String nodeName,
            String storeId,
            Clock clock,
            Supplier<@Nullable Ring> rings,
            Supplier<ConflictPolicy> policies,
            List<PartitionReplica> replicas,
            List<Loop> loops,
            Peers peers,
            NodeHlc hlc,
            OperationSettings settings,
            @Nullable Custom custom,
            MissedWrites missed,
            GroupLeaders groups) {
        /** Without resolvers of users, and without repair. */
        public Setup(
                String nodeName,
                String storeId,
                Clock clock,
                Supplier<@Nullable Ring> rings,
                Supplier<ConflictPolicy> policies,
                List<PartitionReplica> replicas,
                List<Loop> loops,
                Peers peers,
                NodeHlc hlc,
                OperationSettings settings) {
            this(
                    nodeName,
                    storeId,
                    clock,
                    rings,
                    policies,
                    replicas,
                    loops,
                    peers,
                    hlc,
                    settings,
                    null,
                    MissedWrites.NONE,
                    GroupLeaders.NONE);
        }

        public Setup {
            replicas = List.copyOf(replicas);
            loops = List.copyOf(loops);
        }
    }

    public Coordination(Setup setup, OperationEvents events) {
        this(setup, events, Quorum::of);
    }

    /** @param rule what levels mean; tests take parts of it away */
    Coordination(Setup setup, OperationEvents events, Quorum.Rule rule) {
        Replication.Node node = new Replication.Node(
                setup.nodeName(),
                setup.storeId(),
                setup.clock(),
                setup.peers(),
                setup.hlc(),
                new Resolution(setup.custom(), setup.hlc()),
                new RecordContexts(setup.rings(), setup.hlc()::current),
                events,
                setup.settings(),
                rule,
                setup.missed(),
                new RingInUse(setup.rings()));
        ListingBarrier barrier = new ListingBarrier(setup);
        PartitionListing listing = new PartitionListing(node, setup, barrier);
        this.coordinator = new Coordinator(
                node, setup.rings(), setup.policies(), setup.replicas(), setup.groups(), listing, setup.loops());
        this.requests = new PeerRequests(setup.replicas(), setup.rings(), coordinator, setup.clock(), events);
        this.localKeys = new LocalKeys(setup.replicas(), setup.loops(), setup.rings(), barrier);
        this.finder = new KeySearch(setup, localKeys);
    }

    public CommandHandler handler() {
        return coordinator;
    }

    /** Lists the keys of this node's replicas. */
    public KeyLister keys() {
        return coordinator;
    }

    /** Searches the cluster for keys. */
    public KeyFinder finder() {
        return finder;
    }

    /** Registers the handlers for replica requests and forwarded operations. */
    public void serve(RequestTable table) {
        requests.fill(table);
        localKeys.fill(table);
    }

    /** Starts accepting commands. Thread-safe. */
    public void open() {
        coordinator.open();
    }

    /** Refuses new client commands. Commands in flight and peer requests continue. Thread-safe. */
    public void close() {
        coordinator.close();
    }
}
