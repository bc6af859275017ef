package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.ClusterState;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.CommandHandler;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyLister;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.ReplicationMode;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.replica.PartitionReplica;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.node.version.ConflictPolicy;
import io.kvcluster.node.version.ContextToken;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Accepts commands on any thread, posts each to its partition's core loop, and selects the protocol that serves it. */
public final class Coordinator implements CommandHandler, KeyLister, ClusterState {
    /** A core loop and its number of commands in flight. */
    static final class Lane {
        final Loop loop;
        private int inFlight;
        /** The writes among them. */
        int writes;

        Lane(Loop loop) {
            this.loop = loop;
        }

        /** Returns false at the limit. Call this and {@link #leave} on the loop. */
        boolean enter() {
            if (inFlight >= Limits.OPERATIONS_IN_FLIGHT_PER_LOOP) {
                return false;
            }
            inFlight++;
            return true;
        }

        /** Whether background reads must wait. */
        boolean isBusy() {
            return inFlight >= Limits.OPERATIONS_IN_FLIGHT_PER_LOOP / 2;
        }

        void leave() {
            inFlight--;
        }
    }

    final ReplicaSet.NodeServices node;
    final SynchronousLink link;
    final WriteBarrier barrier;
    final ReadMemory readMemory;
    private final Supplier<ConflictPolicy> policies;
    private final Supplier<@Nullable Ring> rings;
    private final Protocol quorums;
    private final Protocol strong;
    private final Protocol singleLeader;
    private final PartitionListing listing;
    private final List<PartitionReplica> replicas;
    private final List<Lane> lanes;
    private volatile @Nullable Reason closed = Reason.STARTING;

    /**
     * @param rings supplies the current ring, or null before the first
     * @param replicas indexed by partition
     * @param loops partition p belongs to loop p mod size
     */
    Coordinator(
            ReplicaSet.NodeServices node,
            Supplier<@Nullable Ring> rings,
            Supplier<ConflictPolicy> policies,
            List<PartitionReplica> replicas,
            GroupLeaders groups,
            PartitionListing listing,
            SynchronousLink link,
            WriteBarrier barrier,
            List<Loop> loops) {
        this.link = link;
        this.barrier = barrier;
        this.node = node;
        this.rings = rings;
        this.policies = policies;
        this.listing = listing;
        this.replicas = List.copyOf(replicas);
        this.readMemory = new ReadMemory(node, this.replicas);
        this.lanes = loops.stream().map(Lane::new).toList();
        this.quorums = new QuorumProtocol(node, policies, this.replicas);
        this.strong = new StrongProtocol(node, groups, this.replicas, quorums);
        this.singleLeader = new SingleLeaderProtocol(node, groups, quorums);
    }

    /**
     * Selects by the partition's mode, then by the consistency level. A Raft-owned key goes to the leader at every
     * level. Call on the partition's loop.
     */
    Protocol protocol(Execution execution, Ring ring) {
        if (ring.isWrittenByLeader(execution.partition())) {
            return singleLeader;
        }
        return switch (execution.level()) {
            case LOCAL, ONE, EVENTUAL, QUORUM, ALL -> execution.isOwned() ? strong : quorums;
            case STRONG -> strong;
        };
    }

    /** Whether a write of any size may load the stored values, and copy them into its record. */
    boolean keepsSiblings() {
        return !policies.get().equals(ConflictPolicy.LAST_WRITER_WINS);
    }

    /** Starts accepting commands. Thread-safe. */
    public void open() {
        closed = null;
    }

    /** Refuses new commands. Commands in flight continue. Thread-safe. */
    public void close() {
        closed = Reason.SHUTTING_DOWN;
    }

    @Override
    public long hlc() {
        return node.hlc().moment();
    }

    @Override
    public long nowMillis() {
        return Hlc.millis(node.hlc().current());
    }

    @Override
    public long latestHlc(Outcome.Read read) {
        return ContextToken.greatestHlc(read.contextToken());
    }

    @Override
    public boolean isSecondary() {
        return rings.get() instanceof Ring ring && ring.link().isSecondary();
    }

    @Override
    public int replicaSetOf(Key key) {
        return rings.get() instanceof Ring ring && ring.level().hasSharedLogs()
                ? ring.replicaSet(ring.partitionOf(key.bytes()))
                : -1;
    }

    @Override
    public Outcome.@Nullable NotApplied writeRestriction(byte[] key) {
        return rings.get() instanceof Ring ring ? WriteRestrictions.checkPut(ring, key, link) : null;
    }

    @Override
    public void handle(Command command, Consumer<Outcome> done) {
        Outcome.NotApplied refusal = refusal();
        if (refusal != null) {
            done.accept(command.request().forwarded() ? refusal : command.refusedEarly(refusal));
        } else if (command instanceof Command.Txn txn) {
            transact(txn, command.request().forwarded() ? done : counting(txn, done));
        } else {
            execute(command, done);
        }
    }

    private void transact(Command.Txn txn, Consumer<Outcome> done) {
        if (keepsSiblings()) {
            done.accept(
                    new Outcome.NotApplied(
                            Reason.NEEDS_LAST_WRITER_WINS,
                            false,
                            "transactions and idempotency keys require spec.conflictResolution LastWriterWins, but this cluster keeps siblings"));
        } else if (txn.isRead()
                && !txn.request().forwarded()
                && !txn.transaction().hasScripts()
                && txn.transaction().keys().size() <= Limits.TXN_KEYS) {
            MemoryLease memory = node.memory().account(MemoryUse.RESPONSES).newLease();
            new ReadOnlyTransaction(this, loopOf(txn), txn, memory, done).startPass();
        } else if (txn.request().forwarded() || txn.transaction().idempotency() == null) {
            execute(txn, done);
        } else {
            new KeyedRequest(this, loopOf(txn), txn, done).start();
        }
    }

    private Loop loopOf(Command command) {
        return lanes.get(node.rings().current().partitionOf(command.key().bytes()) % lanes.size()).loop;
    }

    boolean mayHaveReceipts() {
        return node.transactions().mayHaveReceipts();
    }

    private Consumer<Outcome> counting(Command.Txn txn, Consumer<Outcome> done) {
        OperationEvents.TxnPath path = pathOf(txn.transaction());
        return outcome -> {
            node.events().transactionFinished(path, outcome);
            done.accept(outcome);
        };
    }

    private OperationEvents.TxnPath pathOf(Transaction txn) {
        if (!txn.writes()) {
            return OperationEvents.TxnPath.READ_ONLY;
        }
        Ring ring = node.rings().current();
        int home = ring.partitionOf(txn.key().bytes());
        return txn.hasOneKey() || txn.keys().keySet().stream().allMatch(key -> ring.partitionOf(key.bytes()) == home)
                ? OperationEvents.TxnPath.ONE_PARTITION
                : OperationEvents.TxnPath.SEVERAL_PARTITIONS;
    }

    /** The default becomes part of the command, so that a node to which it is forwarded applies it too. */
    private static Command withDefaultReplication(Command command, Ring ring) {
        boolean synchronous = ring.link().table().getSynchronous()
                && command.request().replication() == null
                && !(command instanceof Command.Get);
        return synchronous ? command.withRequest(command.request().withReplication(ReplicationMode.SYNC)) : command;
    }

    /** Adds the writes of the lanes from {@code lane} on to {@code sum}. */
    void countWrites(int lane, int sum, IntConsumer done) {
        if (lane == lanes.size()) {
            done.accept(sum);
        } else {
            lanes.get(lane).loop.post(() -> countWrites(lane + 1, sum + lanes.get(lane).writes, done));
        }
    }

    /** Starts a read of a whole record. Thread-safe. */
    void readRecord(Command.Get get, RecordRead read) {
        Outcome.NotApplied refusal = refusal();
        if (refusal != null) {
            read.complete(refusal);
            return;
        }
        int partition = node.rings().current().partitionOf(get.key().bytes());
        Lane lane = lanes.get(partition % lanes.size());
        Execution execution = Execution.ofRecord(this, lane, get, partition, read);
        if (lane.loop.isCurrent()) {
            execution.run();
        } else if (!lane.loop.offer(execution)) {
            execution.refuse(overloaded());
        }
    }

    /** Returns null if this node may coordinate operations. */
    private Outcome.@Nullable NotApplied refusal() {
        if (closed != null || rings.get() == null) {
            return notServing();
        }
        String clockSkewReason = node.peers().clockSkewReason();
        return clockSkewReason == null
                ? null
                : new Outcome.NotApplied(Reason.CLOCK_SKEW, true, "node " + node.name() + ": " + clockSkewReason);
    }

    void execute(Command given, Consumer<Outcome> done) {
        Ring ring = node.rings().current();
        Command command = withDefaultReplication(given, ring);
        int partition = ring.partitionOf(command.key().bytes());
        Lane lane = lanes.get(partition % lanes.size());
        OperationTrace trace = node.events().tracing()
                ? node.events()
                        .begin(
                                Execution.kindOf(command),
                                partition,
                                command.request().requestId())
                : OperationTrace.NONE;
        Execution execution =
                new Execution(this, lane, command, levelOf(command, ring, partition), partition, trace, done);
        if (!lane.loop.offer(execution)) {
            execution.refuse(overloaded());
        }
    }

    private Outcome.NotApplied notServing() {
        Reason refusal = closed;
        if (refusal == null) {
            return new Outcome.NotApplied(Reason.NO_RING, true, "node " + node.name() + " has no ring yet");
        }
        return new Outcome.NotApplied(
                refusal,
                true,
                refusal == Reason.STARTING
                        ? "node " + node.name() + " is starting"
                        : "node " + node.name() + " is shutting down");
    }

    @Override
    public void list(Query request, Consumer<Result> done) {
        Ring ring = rings.get();
        if (closed != null || ring == null) {
            done.accept(new Result.Refused(notServing()));
        } else if (request.partition() >= replicas.size()) {
            done.accept(new Result.Refused(new Outcome.NotApplied(
                    Reason.INVALID_PARAMETER,
                    false,
                    "partition is " + request.partition() + ", but must be 0.." + (replicas.size() - 1))));
        } else if (!lanes.get(request.partition() % lanes.size()).loop.offer(() -> listing.list(request, ring, done))) {
            done.accept(new Result.Refused(overloaded()));
        }
    }

    Outcome.NotApplied overloaded() {
        node.events().overloaded();
        return new Outcome.NotApplied(
                Reason.OVERLOADED,
                true,
                "node " + node.name() + " is overloaded: too many operations in flight; retry with backoff");
    }

    /** A synchronous write runs at quorum or above, and never with fewer replicas than its own level has. */
    private static ConsistencyLevel levelOf(Command command, Ring ring, int partition) {
        ConsistencyLevel level = requestedLevel(command, ring);
        if (!Execution.isSynchronous(command)) {
            return level;
        }
        return switch (level) {
            case LOCAL, ONE -> ConsistencyLevel.QUORUM;
            case EVENTUAL ->
                ring.write(partition) > ring.majority(partition) ? ConsistencyLevel.ALL : ConsistencyLevel.QUORUM;
            case QUORUM, ALL, STRONG -> level;
        };
    }

    /** The requested level, or the cluster's default. A conditional write is always strong. */
    private static ConsistencyLevel requestedLevel(Command command, Ring ring) {
        if (command.request().condition() != null) {
            return ConsistencyLevel.STRONG;
        }
        ConsistencyLevel requested = command.request().level();
        return requested != null
                ? requested
                : ConsistencyLevel.valueOf(ring.defaults().getConsistency().toUpperCase(java.util.Locale.ROOT));
    }
}
