package io.kvcluster.node.coordinator;

import com.google.protobuf.ByteString;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.RequestContexts;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.peer.NodeContext;
import io.kvcluster.node.peer.PeerFailure;
import io.kvcluster.node.peer.PeerResponseListener;
import io.kvcluster.node.peer.Peers;
import io.kvcluster.node.peer.RequestTable;
import io.kvcluster.node.replica.EpochGate;
import io.kvcluster.node.replica.PartitionReplica;
import io.kvcluster.node.replica.ReplicaEvents;
import io.kvcluster.node.replica.Replicas;
import io.kvcluster.node.replica.StoreEventRouter;
import io.kvcluster.node.replica.TimestampSuffix;
import io.kvcluster.node.resolver.ResolverEvents;
import io.kvcluster.node.resolver.Resolvers;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Environment;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.memory.TestMemory;
import io.kvcluster.node.storage.MemoryRecordStore;
import io.kvcluster.node.storage.RecordStore;
import io.kvcluster.node.storage.StoreListener;
import io.kvcluster.node.version.Actor;
import io.kvcluster.node.version.ConflictPolicy;
import io.kvcluster.proto.kv.Failure;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.ring.Defaults;
import io.kvcluster.resolver.ConflictResolver;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingCheck;
import io.kvcluster.ring.change.RingChange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the production coordinators and replicas of a few nodes in virtual time. The network delays, reorders,
 * duplicates and drops messages. Processes crash and pause, disks lose writes that were not fsynced, and clocks are
 * skewed and jump. The seed determines the whole run.
 */
final class SimulatedCluster {
    private static final int PARTITIONS = 8;
    private static final long MILLIS = 1_000_000;

    final VirtualTime time = new VirtualTime();
    final Random random;
    final List<SimulatedNode> nodes = new ArrayList<>();
    final Ring ring;
    double lossRate = 0.01;
    /** Intercepts each response in flight. Returning null drops it. */
    ResponseInterceptor responseInterceptor = (from, question, answer) -> answer;

    /** Number of peer requests sent. */
    int requestsSent;

    final List<String> malformedReports = new ArrayList<>();

    /** The name of the configured resolver, or null for none. Changes apply immediately on every node. */
    @Nullable String resolver;

    /** The resolver's merge function. The next field controls whether the resolver's worker runs its tasks. */
    BinaryOperator<String> merge = (left, right) -> left;

    boolean resolverWorkerRuns = true;
    final List<String> resolverFailures = new ArrayList<>();
    private final Coordination.Custom custom = new Coordination.Custom(
            () -> resolver,
            new Resolvers(
                    Map.of("test", new TextResolver()),
                    new Environment.Worker() {
                        @Override
                        public boolean offer(Runnable task) {
                            time.after(MILLIS / 2, () -> {
                                if (resolverWorkerRuns) {
                                    task.run();
                                }
                            });
                            return true;
                        }

                        @Override
                        public void close() {}
                    },
                    new ResolverEvents() {
                        @Override
                        public void failed(Failure why) {
                            resolverFailures.add(why.name());
                        }
                    }));
    int readRepairs;

    /** Whether operations are traced. The next field collects their events. */
    boolean traced;

    final List<String> traceEvents = new ArrayList<>();
    int conflictsDiscarded;

    /** Alters or drops a response, to simulate a faulty node or network. */
    interface ResponseInterceptor {
        @Nullable PeerMessage intercept(SimulatedNode from, PeerMessage question, PeerMessage answer);
    }

    SimulatedCluster(long seed, int size, ConflictPolicy policy) {
        this(seed, size, Math.min(3, size), policy);
    }

    /** @param copies the replication factor */
    SimulatedCluster(long seed, int size, int copies, ConflictPolicy policy) {
        this.random = new Random(seed);
        this.ring = firstRing(size, copies, policy.equals(ConflictPolicy.SIBLINGS) ? "Siblings" : "LastWriterWins");
        IntStream.range(0, size).forEach(i -> nodes.add(new SimulatedNode(i)));
        nodes.forEach(SimulatedNode::boot);
    }

    private static Ring firstRing(int size, int copies, String policy) {
        List<RingChange.NewMember> members = IntStream.range(0, size)
                .mapToObj(i -> new RingChange.NewMember("node-" + i, storeId(i), 1, "node-" + i, "zone-" + i % 3))
                .toList();
        RingChange.Result result = RingChange.first(new RingChange.InitialRing(
                "sim",
                "00000000-0000-4000-8000-000000000001",
                members,
                copies,
                copies / 2 + 1,
                copies / 2 + 1,
                PARTITIONS,
                Defaults.newBuilder()
                        .setConsistency("quorum")
                        .setConflictResolution(policy)
                        .setDurability("Fsync")
                        .build()));
        return switch (result) {
            case RingChange.Created made -> made.ring();
            case RingChange.Refused refused -> throw new IllegalStateException(refused.toString());
        };
    }

    private final class TextResolver implements ConflictResolver {
        @Override
        public String name() {
            return "test";
        }

        @Override
        public byte[] merge(byte[] key, byte[] left, byte[] right) {
            return merge.apply(new String(left, StandardCharsets.UTF_8), new String(right, StandardCharsets.UTF_8))
                    .getBytes(StandardCharsets.UTF_8);
        }
    }

    private static String storeId(int node) {
        return HexFormat.of().toHexDigits((long) node + 1);
    }

    /** One machine. Its disk and clock survive a process crash. */
    final class SimulatedNode {
        final int number;
        final MemoryRecordStore disk = new MemoryRecordStore(random, time::now);
        int incarnation;
        boolean up;
        long pausedUntil;
        long clockOffsetMillis;
        boolean cutOff;
        /** Peers have no link to this node, but do not yet consider it down. */
        boolean unlinked;

        boolean warmingUp;
        boolean stopping;

        /** The clock skew reason that the peer layer reports, or null if there is no skew. */
        @Nullable String skewReason;

        /** The ring that this node has adopted. */
        Ring current = ring;

        private long processGeneration;

        @Nullable Coordination coordination;

        @Nullable RequestTable requests;

        private @Nullable NodeHlc hlc;

        SimulatedNode(int number) {
            this.number = number;
        }

        void boot() {
            incarnation++;
            up = true;
            long mine = ++processGeneration;
            VirtualTime.ProcessLoop loop =
                    time.new ProcessLoop(() -> up && processGeneration == mine, () -> pausedUntil);
            Clock clock = new Clock() {
                @Override
                public long wallMillis() {
                    return 1_000_000 + time.now() / MILLIS + clockOffsetMillis;
                }

                @Override
                public long nanos() {
                    return time.now();
                }
            };
            RecordStore store = disk.openedBy(loop);
            Actor actor = new Actor(HexFormat.fromHexDigitsToLong(storeId(number)), incarnation);
            NodeHlc nodeHlc = new NodeHlc(clock::wallMillis, store.hlcFloor());
            Peers peers = new SimulatedPeers(this, mine);
            RingPolicies policies = new RingPolicies(() -> current);
            List<PartitionReplica> replicas = Replicas.of(
                    PARTITIONS,
                    List.of(loop),
                    TestMemory.ample(),
                    new Replicas.Shared(
                            actor,
                            store,
                            new StoreEventRouter(PARTITIONS, StoreListener.NONE),
                            new EpochGate(() -> current, actor.storeIdText()),
                            policies,
                            nodeHlc::newClock,
                            nodeHlc,
                            new TimestampSuffix(() -> current, actor.storeIdText()),
                            new QuietReplicaEvents()));
            NodeContext context =
                    new NodeContext(storeId(number), clock, () -> current, List.of(loop), peers, TestMemory.ample());
            Coordination made = new Coordination(
                    new Coordination.Setup(
                            "node-" + number,
                            context,
                            policies,
                            replicas,
                            nodeHlc,
                            OperationSettings.DEFAULT,
                            custom,
                            MissedWrites.NONE,
                            new NoGroups(),
                            TxnLeaders.NONE,
                            new NoLink(),
                            new NoBarrier()),
                    new CountingEvents("node-" + number));
            coordination = made;
            requests = new RequestTable(new RequestTable.Setup(context, PARTITIONS, () -> {}));
            made.serve(requests);
            hlc = nodeHlc;
            made.open();
        }

        void crash() {
            up = false;
            processGeneration++;
            disk.crash();
        }

        boolean reachable() {
            return up && !cutOff;
        }

        String storeIdText() {
            return storeId(number);
        }
    }

    /** Returns the next ring, with a different conflict policy. The caller must install it on the nodes. */
    static Ring withPolicy(Ring before, String policy) {
        return switch (RingChange.next(
                before, table -> table.getDefaultsBuilder().setConflictResolution(policy))) {
            case RingCheck.Valid(Ring next) -> next;
            case RingCheck.Invalid invalid -> throw new IllegalStateException(invalid.message());
        };
    }

    /** Submits a client command to a node. The response is lost if the node crashes. */
    void submit(SimulatedNode node, Command command, Consumer<Outcome> done) {
        Coordination coordination = node.coordination;
        if (!node.up || coordination == null) {
            done.accept(new Outcome.NotApplied(io.kvcluster.node.command.Reason.STARTING, true, "connection refused"));
            return;
        }
        long life = node.processGeneration;
        coordination.handler().handle(command, outcome -> {
            if (node.processGeneration == life) {
                done.accept(outcome);
            }
        });
    }

    static Command get(String key, long deadline) {
        return new Command.Get(Key.of(key), RequestContexts.of(ConsistencyLevel.QUORUM, deadline));
    }

    private long networkDelay() {
        // mostly fast, sometimes slow enough for a hedge
        return random.nextInt(20) == 0 ? random.nextInt(40_000_000) : 50_000 + random.nextInt(1_500_000);
    }

    private final class SimulatedPeers implements Peers {
        private final SimulatedNode self;
        private final long processGeneration;
        private long ids;

        SimulatedPeers(SimulatedNode self, long processGeneration) {
            this.self = self;
            this.processGeneration = processGeneration;
        }

        @Override
        public void sendRequest(
                String storeId,
                PeerMessage.Builder request,
                Loop loop,
                long deadlineNanos,
                PeerResponseListener listener) {
            SimulatedNode to = byStoreId(storeId);
            boolean[] ended = new boolean[1];
            if (!to.up || to.unlinked) {
                loop.post(() -> listener.onFailure(PeerFailure.NOT_SENT));
                return;
            }
            PeerMessage message = request.setId(++ids)
                    .setDeadlineMillis((int) Math.max(1, (deadlineNanos - time.now()) / MILLIS))
                    .build();
            requestsSent++;
            loop.schedule(Math.max(0, deadlineNanos - time.now()), () -> {
                if (!ended[0]) {
                    ended[0] = true;
                    listener.onFailure(PeerFailure.TIMEOUT);
                }
            });
            long hlcSent = self.hlc.current();
            int copies = random.nextInt(50) == 0 ? 2 : 1;
            for (int i = 0; i < copies; i++) {
                transmit(
                        self,
                        to,
                        () -> arrived(to, message, hlcSent, answer -> {
                            long hlcBack = to.hlc.current();
                            PeerMessage built = responseInterceptor.intercept(to, message, answer.build());
                            if (built == null) {
                                return;
                            }
                            transmit(
                                    to,
                                    self,
                                    () -> loop.post(() -> {
                                        if (!ended[0]
                                                && self.processGeneration == processGeneration
                                                && self.hlc.tryObserve(hlcBack)) {
                                            ended[0] = true;
                                            listener.dispatch(built);
                                        }
                                    }));
                        }));
            }
        }

        private void arrived(
                SimulatedNode to, PeerMessage message, long hlcSent, Consumer<PeerMessage.Builder> answer) {
            if (to.hlc.tryObserve(hlcSent)) {
                to.requests.handle(self.storeIdText(), List.of(message), answer::accept);
            }
        }

        private void transmit(SimulatedNode from, SimulatedNode to, Runnable delivery) {
            if (random.nextDouble() < lossRate || from.cutOff || to.cutOff) {
                return;
            }
            long receiver = to.processGeneration;
            time.after(networkDelay(), () -> deliver(to, receiver, delivery));
        }

        private void deliver(SimulatedNode to, long receiver, Runnable delivery) {
            if (!to.up || to.processGeneration != receiver || to.cutOff) {
                return;
            }
            if (to.pausedUntil > time.now()) {
                time.at(to.pausedUntil, () -> deliver(to, receiver, delivery));
            } else {
                delivery.run();
            }
        }

        @Override
        public void sendBulkRequest(
                String storeId,
                PeerMessage.Builder request,
                Loop loop,
                long deadlineNanos,
                PeerResponseListener listener) {
            sendRequest(storeId, request, loop, deadlineNanos, listener);
        }

        @Override
        public boolean sendOneWay(String storeId, PeerMessage.Builder message) {
            return false;
        }

        @Override
        public void reportMalformed(String storeId, MalformedMessageException what) {
            malformedReports.add(storeId + " " + what.getMessage());
        }

        @Override
        public @Nullable String clockSkewReason() {
            return self.skewReason;
        }

        @Override
        public long drainedEpoch(String storeId) {
            return Long.MAX_VALUE;
        }

        @Override
        public boolean isUp(String storeId) {
            // failure detection lags: a paused or cut-off node still appears to be up
            return byStoreId(storeId).up;
        }

        @Override
        public boolean isReady(String storeId) {
            return isUp(storeId) && !byStoreId(storeId).stopping;
        }

        @Override
        public boolean isWarmingUp(String storeId) {
            return byStoreId(storeId).warmingUp;
        }

        private SimulatedNode byStoreId(String storeId) {
            return nodes.get((int) HexFormat.fromHexDigitsToLong(storeId) - 1);
        }
    }

    private final class QuietReplicaEvents implements ReplicaEvents {
        @Override
        public void discarded(int siblings) {
            conflictsDiscarded += siblings;
        }

        @Override
        public void manySiblings(int siblings) {}

        @Override
        public void dotReused() {
            throw new AssertionError("a dot was used for two values");
        }

        @Override
        public void checksumFailed() {}

        @Override
        public void writeBelowWatermark() {}
    }

    private final class CountingEvents implements OperationEvents {
        private final String name;

        CountingEvents(String name) {
            this.name = name;
        }

        @Override
        public boolean tracing() {
            return traced;
        }

        @Override
        public OperationTrace begin(Kind kind, int partition, String requestId) {
            traceEvents.add(kind + " at " + name);
            return new RecordingOperationTrace(traceEvents);
        }

        @Override
        public Runnable served(ByteString context, OperationTrace.Step step) {
            return () -> traceEvents.add(name + " served " + step + " of " + context.toStringUtf8());
        }

        @Override
        public void finished(ConsistencyLevel level, Kind kind, Outcome outcome, long nanos) {}

        @Override
        public void quorumFailed(Kind kind) {}

        @Override
        public void readRepaired(int replicas) {
            readRepairs += replicas;
        }

        @Override
        public void overloaded() {}
    }
}
