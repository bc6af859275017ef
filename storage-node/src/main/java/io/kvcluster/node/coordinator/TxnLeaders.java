package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.proto.txn.TxnStep;
import io.kvcluster.proto.txn.TxnStepResult;
import java.util.function.Consumer;

/** The transactions of the Raft leaders, as coordinators and links use them. */
public interface TxnLeaders {
    /** Only the leader serves it. The call and its callback run on the partition's loop. */
    void transact(int partition, Transaction txn, GroupLeaders.TxnCallback callback);

    /** Whether any member is known to have stored an internal record, without which there is no receipt. Thread-safe. */
    boolean mayHaveReceipts();

    /**
     * Delivers a step to the partition's leader, on any node. Thread-safe.
     *
     * @param done runs once on the calling loop, after this method has returned
     */
    void send(int partition, TxnStep step, Loop caller, long deadlineNanos, Consumer<TxnStepResult> done);

    /** For a node without Raft groups. */
    TxnLeaders NONE = new TxnLeaders() {
        @Override
        public void transact(int partition, Transaction txn, GroupLeaders.TxnCallback callback) {
            callback.refused(GroupLeaders.LeaderRefusal.NOT_THE_LEADER);
        }

        @Override
        public boolean mayHaveReceipts() {
            return false;
        }

        @Override
        public void send(int partition, TxnStep step, Loop caller, long deadlineNanos, Consumer<TxnStepResult> done) {
            caller.post(() -> done.accept(TxnStepResult.getDefaultInstance()));
        }
    };
}
