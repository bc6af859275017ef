package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.ClusterState;
import io.kvcluster.node.command.CommandHandler;
import io.kvcluster.node.command.KeyFinder;
import io.kvcluster.node.command.KeyLister;
import io.kvcluster.node.peer.NodeContext;
import io.kvcluster.node.peer.RequestTable;
import io.kvcluster.node.replica.PartitionReplica;
import io.kvcluster.node.resolver.Resolvers;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.node.version.ConflictPolicy;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The entry point of this package: wires the coordinator and the handlers for other coordinators' requests. */
public final class Coordination {
    private final Coordinator coordinator;
    private final PeerRequests requests;
    private final LocalKeys localKeys;
    private final KeySearch finder;
    private final RecordReader records;
    private final RecordImporter importer;

    /**
     * Custom conflict resolvers.
     *
     * @param name supplies the active resolver's name, or null; called on any thread
     */
    public record Custom(Supplier<@Nullable String> name, Resolvers resolvers) {}

    /**
     * Dependencies.
     *
     * @param replicas indexed by partition
     * @param custom null if there are no custom resolvers
     * @param missed notified of replicas that missed a write
     */
    public record Setup(
            String nodeName,
            NodeContext node,
            Supplier<ConflictPolicy> policies,
            List<PartitionReplica> replicas,
            NodeHlc hlc,
            OperationSettings settings,
            @Nullable Custom custom,
            MissedWrites missed,
            GroupLeaders groups,
            TxnLeaders transactions,
            SynchronousLink link,
            WriteBarrier barrier) {
        public Setup {
            replicas = List.copyOf(replicas);
        }
    }

    public Coordination(Setup setup, OperationEvents events) {

        ReplicaSet.NodeServices node = new ReplicaSet.NodeServices(
                setup.nodeName(),
                setup.node().storeId(),
                setup.node().clock(),
                setup.node().peers(),
                setup.hlc(),
                new Resolution(setup.custom(), setup.hlc()),
                new RecordContexts(setup.node().rings(), setup.hlc()::current),
                events,
                setup.settings(),
                setup.missed(),
                new CurrentRing(setup.node().rings()),
                setup.transactions(),
                setup.node().memory());
        ListingBarrier barrier = new ListingBarrier(setup);
        PartitionListing listing = new PartitionListing(node, setup, barrier);
        this.coordinator = new Coordinator(
                node,
                setup.node().rings(),
                setup.policies(),
                setup.replicas(),
                setup.groups(),
                listing,
                setup.link(),
                setup.barrier(),
                setup.node().loops());
        this.requests = new PeerRequests(
                setup.replicas(),
                setup.node().rings(),
                coordinator,
                setup.node().clock(),
                events);
        this.localKeys = new LocalKeys(
                setup.replicas(),
                setup.node().loops(),
                setup.node().rings(),
                barrier,
                setup.node().memory().account(MemoryUse.LISTINGS));
        this.finder = new KeySearch(setup, localKeys);
        this.records = new RecordReader(coordinator, setup);
        this.importer = new RecordImporter(setup);
    }

    public ClusterState state() {
        return coordinator;
    }

    public RecordImporter importer() {
        return importer;
    }

    /** Reads whole records for the change feed. */
    public RecordReader records() {
        return records;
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

    /** Counts the writes that were admitted and have not completed locally. {@code done} runs on a core loop. Thread-safe. */
    public void countWrites(IntConsumer done) {
        coordinator.countWrites(0, 0, done);
    }

    /** Registers the handlers for replica requests and forwarded operations. */
    public void serve(RequestTable table) {
        requests.register(table);
        localKeys.register(table);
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
