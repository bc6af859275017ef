package io.kvcluster.node.coordinator;

import com.google.common.base.Enums;
import io.kvcluster.node.command.Expiry;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.RequestContext.Condition;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.proto.txn.TxnStepResult;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The Raft groups as coordinators use them. Calls and callbacks run on the partition's loop. */
public interface GroupLeaders {
    /** The store ID of the partition's leader; null if it is unknown. */
    @Nullable String leader(int partition);

    /** Whether a local read returns this version of a Raft-owned key or a later one. */
    boolean holds(int partition, Key key, long version);

    /** Null unless this node has recently promoted the key, in the group's current term. */
    Outcome.@Nullable Promotion recentPromotion(int partition, Key key);

    /**
     * Waits until the local index includes every entry now in the local Raft log. A write is acknowledged before it
     * reaches the index.
     *
     * @param then receives false on a timeout
     */
    void whenLogIsStored(int partition, Consumer<Boolean> then);

    /** Reports whether this node leads the group, confirmed after the call, and its index includes every committed entry. */
    void confirmLeadership(int partition, Consumer<Boolean> then);

    /** A linearizable read. Only the leader serves it. */
    void read(int partition, Key key, Callback callback);

    /** Only the leader serves it. */
    void write(int partition, Write write, Callback callback);

    /** @param value null for a delete */
    record Write(
            Key key,
            byte @Nullable [] value,
            Expiry expiry,
            @Nullable Condition condition) {}

    /** Waits for the leader. */
    interface Requester {
        /** The deadline has passed. A write that has not been proposed yet never will be. */
        boolean isAbandoned();

        /** On the node's monotonic clock. */
        long deadlineNanos();

        /** The operation had no effect and never will. */
        void refused(LeaderRefusal why);

        /** Refuses the operation if there is an obstacle, and returns whether it did. */
        default boolean refuseIf(@Nullable LeaderRefusal obstacle) {
            if (obstacle != null) {
                refused(obstacle);
            }
            return obstacle != null;
        }
    }

    /**
     * Receives one outcome, unless it is abandoned first. After a leader change, the outcome of a write may take long.
     */
    interface Callback extends Requester {
        /** A read for a feed need not wait for a lock, because the end of the lock is reported as another change. */
        boolean ignoresLocks();

        /** The write is about to enter the log; until then it cannot take effect. */
        void proposed();

        /**
         * @param record null if the key was never written
         * @param decidedMillis the HLC time at which expiry was evaluated
         */
        void read(@Nullable KeyRecord record, long decidedMillis);

        /** The write is committed. */
        void written(KeyRecord record);

        /**
         * The condition failed.
         *
         * @param version the current version; 0 if the key has no value
         */
        void mismatch(long version);

        /** This node left the group and cannot determine the outcome of the write. */
        void unknown();
    }

    /** The outcomes of a transaction. They replace {@code read}, {@code written} and {@code mismatch}. */
    interface TxnCallback extends Callback {
        /** Returns false if there is no memory for values and results of this total size. */
        boolean tryHold(long bytes);

        /** Like {@link #refused}, but by the leader of another of the transaction's partitions. */
        void refusedBy(int partition, LeaderRefusal why);

        /** The refusal that follows is by a leader that has found no receipt. */
        void foundNoReceipt();

        /** The outcome that follows comes from a receipt. */
        void replaying();

        /** @param version 0 if no operation wrote */
        void committed(long version, List<Transaction.Result> results);

        /** A condition or an operation failed. */
        void failed(Outcome.NotApplied error);
    }

    /** The reason for a refusal. */
    enum LeaderRefusal {
        /** Another replica leads the group, or none does. */
        NOT_THE_LEADER,
        /** The group has no leader, and too few voters are reachable to elect one. */
        NO_QUORUM,
        /** The leader reaches too few replicas to commit or to promote the key. */
        TOO_FEW_REPLICAS,
        /** The leader's index is being rebuilt, or its replica is suspect. */
        CANNOT_SAY,
        /** Too many writes are uncommitted, or Raft memory is exhausted. */
        OVERLOADED,
        /** The leader's disk is full, or too few replicas have space to commit a value. */
        DISK_FULL,
        /** The key may have siblings, which Raft does not support. */
        NEEDS_LAST_WRITER_WINS,
        /** The leader's ring is read-only. */
        READ_ONLY,
        /** The deadline is about to pass, and the operation still waits for its keys. */
        LOCK_TIMEOUT,
        /** The receipts on the leader have reached their quota. */
        RECEIPTS_FULL,
        /** The request has no receipt, and is old enough to have lost one. */
        RECEIPT_EXPIRED;

        /** A status that is no refusal of this release counts as a missing leader. */
        public static LeaderRefusal of(TxnStepResult.Status status) {
            return Enums.getIfPresent(LeaderRefusal.class, status.name()).or(NOT_THE_LEADER);
        }

        public TxnStepResult.Status status() {
            return TxnStepResult.Status.valueOf(name());
        }
    }
}
