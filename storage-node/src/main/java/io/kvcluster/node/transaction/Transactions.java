package io.kvcluster.node.transaction;

import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.consensus.KeyGate;
import io.kvcluster.node.consensus.RaftGroups;
import io.kvcluster.node.consensus.TermLog;
import io.kvcluster.node.coordinator.GroupLeaders.LeaderRefusal;
import io.kvcluster.node.coordinator.GroupLeaders.Requester;
import io.kvcluster.node.coordinator.GroupLeaders.TxnCallback;
import io.kvcluster.node.coordinator.TxnLeaders;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.peer.NodeContext;
import io.kvcluster.node.peer.RequestTable;
import io.kvcluster.node.redis.ScriptThreads;
import io.kvcluster.node.replica.PartitionReplica;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.proto.peer.PeerMessage.BodyCase;
import io.kvcluster.proto.txn.TxnStep;
import io.kvcluster.proto.txn.TxnStepResult;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** The entry point of this package: passes transactions and their steps to the current term of a partition's leader. */
public final class Transactions implements TxnLeaders {
    /**
     * Dependencies. The suppliers run on any thread.
     *
     * @param replicas indexed by partition
     * @param receiptMillis how long a receipt lasts
     * @param historyStartMillis requests from before this time may have been applied without a receipt in this cluster
     */
    public record Setup(
            NodeContext node,
            RaftGroups groups,
            List<PartitionReplica> replicas,
            LongSupplier volumeBytes,
            long receiptMillis,
            LongSupplier historyStartMillis,
            ScriptThreads scripts) {
        public Setup {
            replicas = List.copyOf(replicas);
        }
    }

    private final int partitions;
    private final TxnContext context;

    public Transactions(Setup setup) {
        this.partitions = setup.replicas().size();
        this.context = new TxnContext(
                setup.node().clock(),
                setup.node().peers(),
                setup.groups(),
                new TxnRouter(setup.node(), partitions, setup.groups(), this::serveStep),
                new ReceiptQuota(setup.replicas(), setup.volumeBytes()),
                setup.receiptMillis(),
                setup.historyStartMillis(),
                new AtomicLong(),
                setup.scripts());
    }

    public void serve(RequestTable table) {
        table.registerPartitionService(BodyCase.TXN_STEP, context.router()::serve);
    }

    /** Call on the partition's loop when this store becomes its leader. */
    public KeyGate beginTerm(TermLog log) {
        return new LeaderTerm(context, log);
    }

    /** Ignores the callers' idempotency keys that were last used up to this timestamp. Thread-safe. */
    public void forgetKeysUpTo(long hlc) {
        context.forgottenHlc().accumulateAndGet(hlc, Math::max);
    }

    /** Updates {@link #receiptBytes}. Thread-safe. */
    public void measureReceipts() {
        context.quota().measure();
    }

    /** The disk space of the receipts and claims. Thread-safe. */
    public long receiptBytes() {
        return context.quota().usedBytes();
    }

    /** Above this, receipts with large results are refused. Thread-safe. */
    public long receiptQuotaBytes() {
        return context.quota().largeLimitBytes();
    }

    @Override
    public boolean mayHaveReceipts() {
        return context.groups().mayHaveReceipts();
    }

    @Override
    public void transact(int partition, Transaction txn, TxnCallback callback) {
        inTerm(partition, callback, term -> LeaderTransaction.start(term, txn, callback));
    }

    @Override
    public void send(int partition, TxnStep step, Loop caller, long deadlineNanos, Consumer<TxnStepResult> done) {
        context.router().send(partition, step, caller, deadlineNanos, done);
    }

    /** See {@link TxnRouter.LocalGroups}. */
    private void serveStep(
            int partition, TxnStep step, String from, long deadlineNanos, Consumer<TxnStepResult.Builder> responder) {
        Loop loop = context.router().loopOf(partition);
        StepRequest request = new StepRequest(loop, context.clock(), step, from, deadlineNanos, result -> {
            String leader = result.getStatus() == TxnStepResult.Status.NOT_THE_LEADER
                    ? context.groups().leader(partition)
                    : null;
            responder.accept(leader == null ? result : result.setLeader(leader));
        });
        try {
            inTerm(partition, request, request.decode(partitions));
        } catch (MalformedMessageException bad) {
            context.peers().reportMalformed(from, bad);
            request.refused(LeaderRefusal.CANNOT_SAY);
        }
    }

    /** Every gate comes from {@link #beginTerm}. */
    private void inTerm(int partition, Requester requester, Consumer<LeaderTerm> task) {
        context.groups().inTerm(partition, requester, gate -> task.accept((LeaderTerm) gate));
    }
}
