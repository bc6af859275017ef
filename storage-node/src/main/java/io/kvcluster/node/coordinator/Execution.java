package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.ReplicationMode;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.node.seams.memory.Priority;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The lifecycle of one client command. It is posted to the partition's core loop and handed to a {@link Protocol},
 * which completes it with an outcome.
 */
final class Execution implements Runnable {
    private final Coordinator coordinator;
    private final Coordinator.Lane lane;
    private Command command;
    private final OperationEvents.Kind kind;
    private final ConsistencyLevel level;
    private final int partition;
    private final OperationTrace trace;
    private final Consumer<Outcome> done;
    private long startedNanos;

    /** If it is refused, {@link KeyedRequest} runs the operation again. */
    private final boolean includesClaim;

    /** Covers the stored values; null if the command loads none, or its caller holds the memory. */
    private @Nullable MemoryLease memory;
    /** The key is known to be fenced or Raft-owned. */
    private boolean owned;

    /** Receives the outcome of the protocol. {@link Endings} has the steps that may precede the response. */
    private Consumer<Outcome> ending = this::respond;

    /** A lookup on behalf of another execution, which is not an operation of a client. */
    private boolean internal;

    /** Set if the command reads a whole record. */
    private @Nullable RecordRead recordRead;
    /** @param level the requested level, or the cluster's default */
    Execution(
            Coordinator coordinator,
            Coordinator.Lane lane,
            Command command,
            ConsistencyLevel level,
            int partition,
            OperationTrace trace,
            Consumer<Outcome> done) {
        this.coordinator = coordinator;
        this.lane = lane;
        this.command = command;
        this.kind = kindOf(command);
        this.level = level;
        this.partition = partition;
        this.trace = trace;
        this.done = done;
        this.includesClaim =
                command instanceof Command.Txn txn && txn.transaction().ifNew() == Transaction.IfNew.CLAIM_AND_APPLY;
    }

    /** Creates the execution of a read at level quorum that returns the whole record. */
    static Execution ofRecord(
            Coordinator coordinator, Coordinator.Lane lane, Command.Get get, int partition, RecordRead read) {
        Execution execution = new Execution(
                coordinator, lane, get, ConsistencyLevel.QUORUM, partition, OperationTrace.NONE, read::complete);
        execution.internal = true;
        execution.owned = read.isFromLeader();
        execution.recordRead = read;
        return execution;
    }

    /** Null unless the command reads a whole record. */
    @Nullable RecordRead recordRead() {
        return recordRead;
    }

    /** Returns the outcome of a read that found this record, or null for an absent key. */
    Outcome readOutcome(@Nullable KeyRecord record, long decidedMillis, Outcome.ServingInfo servedBy) {
        ReplicaSet.NodeServices node = coordinator.node;
        if (recordRead == null) {
            return node.contexts().read(command.key(), record, decidedMillis, servedBy);
        }
        return recordRead.found(
                new ReadRecord(
                        record == null ? KeyRecord.EMPTY : record,
                        decidedMillis,
                        node.rings().current().recoveryEpoch()),
                servedBy);
    }

    Command command() {
        return command;
    }

    ConsistencyLevel level() {
        return level;
    }

    int partition() {
        return partition;
    }

    OperationTrace trace() {
        return trace;
    }

    Loop loop() {
        return lane.loop;
    }

    long deadlineNanos() {
        return command.request().deadlineNanos();
    }

    OperationEvents.Kind kind() {
        return kind;
    }

    static OperationEvents.Kind kindOf(Command command) {
        return switch (command) {
            case Command.Get _ -> OperationEvents.Kind.GET;
            case Command.Put _ -> OperationEvents.Kind.PUT;
            case Command.Delete _ -> OperationEvents.Kind.DELETE;
            case Command.Txn _ -> OperationEvents.Kind.TXN;
        };
    }

    boolean isWrite() {
        return !(command instanceof Command.Get);
    }

    static boolean isSynchronous(Command command) {
        return command.request().replication() == ReplicationMode.SYNC && !command.isRead();
    }

    /** Completes a command that was not admitted. Thread-safe. */
    void refuse(Outcome.NotApplied why) {
        trace.finished(null, why);
        done.accept(why);
    }

    // --- on the partition's loop

    @Override
    public void run() {
        if (recordRead != null && lane.isBusy()) {
            refuse(new Outcome.NotApplied(
                    Reason.OVERLOADED, true, "client operations take priority over the change feed"));
            return;
        }
        if (!lane.enter()) {
            refuse(coordinator.overloaded());
            return;
        }
        lane.writes += isWrite() ? 1 : 0;
        startedNanos = coordinator.node.clock().nanos();
        Ring ring = coordinator.node.rings().current();
        Outcome.NotApplied refusal = deadlineNanos() - startedNanos <= 0
                ? new Outcome.NotApplied(Reason.TIMEOUT, true, "the deadline expired before the operation started")
                : refuseOrOnlyReplay(ring);
        if (refusal != null) {
            complete(refusal);
        } else if (!loadsValues() || (internal && !isForLeader())) {
            serve(ring);
        } else {
            coordinator.readMemory.acquire(
                    readStage(), partition, command.key(), isWrite() ? 2 : 1, deadlineNanos(), this::onMemory);
        }
    }

    private boolean loadsValues() {
        return !isWrite()
                || (command instanceof Command.Txn txn && txn.transaction().readsValue())
                || coordinator.keepsSiblings();
    }

    private ReadMemory.Stage readStage() {
        if (isForLeader()) {
            return ReadMemory.Stage.ON_LEADER;
        }
        return command.request().forwarded() ? ReadMemory.Stage.ON_REPLICA : ReadMemory.Stage.FROM_CLIENT;
    }

    private void onMemory(@Nullable MemoryLease lease) {
        memory = lease;
        if (lease == null) {
            complete(coordinator.node.outOfMemory());
        } else {
            serve(coordinator.node.rings().current());
        }
    }

    /** Returns false if the read has no memory to hold values of this total size. */
    boolean tryHold(long valueBytes) {
        return memory == null || memory.tryGrowTo(ReadMemory.OVERHEAD_BYTES + valueBytes, Priority.forSize(valueBytes));
    }

    /**
     * Returns null if the command may run, possibly after restricting it to a replay.
     *
     * <p><b>Must</b>: a receipt takes precedence over a refusal of new writes, which would send its client to another cluster.
     * A primary that was replaced without a drain replays nothing, because the new one may lack the write.
     */
    private Outcome.@Nullable NotApplied refuseOrOnlyReplay(Ring ring) {
        Outcome.NotApplied refusal = restriction(ring);
        if (refusal == null
                || !(command instanceof Command.Txn txn)
                || txn.transaction().idempotency() == null) {
            return refusal;
        }
        if (!coordinator.mayHaveReceipts() || refusal.reason() == Reason.MULTI_WRITER_KEY) {
            return refusal.with(Outcome.ReceiptState.ABSENT);
        }
        if (ring.link().isPrimary() && !ring.isReadOnly() && coordinator.link.primaryRefusal(ring, true) != null) {
            return refusal;
        }
        ending = Endings.refusingUnlessReplayed(refusal, ending);
        command = new Command.Txn(
                txn.transaction().ifNew(Transaction.IfNew.REFUSE), txn.request().forwardingToLeader());
        return null;
    }

    private Outcome.@Nullable NotApplied restriction(Ring ring) {
        Outcome.NotApplied restriction = WriteRestrictions.check(ring, this, coordinator.link);
        return restriction == null && isSynchronous(command) ? coordinator.link.refusal(ring) : restriction;
    }

    /** Whether another node forwarded the command to this one as the Raft leader. */
    boolean isForLeader() {
        return command.request().forwarded() && command.request().level() == ConsistencyLevel.STRONG;
    }

    boolean isOwned() {
        return owned;
    }

    /** Restarts the command on the Raft leader, because a replica reported that the key is fenced or Raft-owned. */
    void restartOnLeader(Ring ring) {
        owned = true;
        serve(ring);
    }

    /** Turns a put or a delete that has a receipt into a transaction, which can be resent if its leader is lost. */
    void useReceipt() {
        if (command.request().receipt() != null
                && (command instanceof Command.Put || command instanceof Command.Delete)) {
            command = new Command.Txn(Transaction.of(command, List.of()), command.request());
        }
    }

    /** A replica holds the record of an earlier attempt, so the write must not be reported as not applied. */
    void replaceRefusalWith(Outcome unknown) {
        ending = Endings.replacingRefusal(unknown, ending);
    }

    /** Reads the key from the Raft leader without completing this command. */
    void readFromLeader(Consumer<Outcome> then) {
        Command.Get get = new Command.Get(command.key(), command.request());
        Execution lookup = new Execution(coordinator, lane, get, level, partition, OperationTrace.NONE, then);
        lookup.owned = true;
        lookup.internal = true;
        lookup.run();
    }

    /** Starts or restarts the command with the protocol that applies under this ring. */
    void serve(Ring ring) {
        coordinator.protocol(this, ring).serve(this, ring);
    }

    /**
     * Call before completing a write that this node coordinated.
     *
     * <p><b>Must</b>: only after the write has succeeded. Until then, a promotion or a new leader can discard it.
     */
    void onWritten(KeyRecord record) {
        passBarrier();
        if (isSynchronous(command)) {
            ending = Endings.afterReplication(coordinator, command, record, lane.loop, ending);
        }
    }

    /** Like {@link #onWritten}, for a transaction. */
    void onEvaluated() {
        passBarrier();
        if (isSynchronous(command) && command instanceof Command.Txn txn) {
            ending = Endings.afterReplication(coordinator, txn, lane.loop, ending);
        }
    }

    /** The weaker levels promise no order, and may have no majority to ask. */
    private void passBarrier() {
        if (!coordinator.barrier.isOpen(partition)
                && !command.isRead()
                && (level == ConsistencyLevel.QUORUM
                        || level == ConsistencyLevel.ALL
                        || level == ConsistencyLevel.STRONG)) {
            ending = Endings.afterBarrier(coordinator.barrier, partition, lane.loop, deadlineNanos(), ending);
        }
    }

    /** Call exactly once. A synchronous write leaves its lane first, so that a slow link delays no other command. */
    void complete(Outcome outcome) {
        lane.leave();
        lane.writes -= isWrite() ? 1 : 0;
        ending.accept(outcome);
    }

    private void respond(Outcome outcome) {
        ReplicaSet.NodeServices node = coordinator.node;
        // Only the node that received an operation from the client counts it.
        if (!internal
                && !command.request().forwarded()
                && !(includesClaim && KeyedRequest.needsSeparateClaim(outcome))) {
            node.events().finished(level, kind(), outcome, node.clock().nanos() - startedNanos);
        }
        trace.finished(level, outcome);
        if (memory == null) {
            done.accept(outcome);
        } else {
            memory.closeFor(() -> done.accept(outcome));
        }
    }
}
