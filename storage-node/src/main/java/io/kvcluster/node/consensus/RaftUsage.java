package io.kvcluster.node.consensus;

import io.kvcluster.node.peer.DataInUse;
import io.kvcluster.node.peer.NodeContext;
import io.kvcluster.ring.Ring;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Tracks which features of Raft this store and its peers use, so that a cluster without them does no work for them. Thread-safe. */
final class RaftUsage {
    private final NodeContext node;
    private final Consumer<DataInUse> announce;
    private final AtomicBoolean started = new AtomicBoolean();
    private volatile boolean transactionsStarted;
    private volatile boolean typesStored;

    RaftUsage(NodeContext node, Consumer<DataInUse> announce) {
        this.node = node;
        this.announce = announce;
    }

    /** Records that this store has joined a group. */
    void markStarted() {
        if (!started.get() && started.compareAndSet(false, true)) {
            announce.accept(DataInUse.RAFT);
        }
    }

    boolean hasStarted() {
        return started.get();
    }

    /** Records that this store has an internal record, or an entry with several records. */
    void markTransactionsStarted() {
        if (!transactionsStarted) {
            announce.accept(DataInUse.INTERNAL_RECORDS);
            transactionsStarted = true;
        }
    }

    /** Records that this store has a hash or a set. */
    void markTypesStored() {
        if (!typesStored) {
            announce.accept(DataInUse.TYPES);
            typesStored = true;
        }
    }

    boolean haveTransactionsStarted() {
        return transactionsStarted;
    }

    /** Whether any member is known to have stored an internal record. */
    boolean mayHaveReceipts() {
        return transactionsStarted || isUsedByAnyPeer(DataInUse.INTERNAL_RECORDS);
    }

    /** Whether the cluster can have transactions without further notice, because it uses Raft. */
    boolean mayHaveTransactions() {
        return node.rings().get() != null && (hasStarted() || isUsedByAnyPeer(DataInUse.RAFT));
    }

    private boolean isUsedByAnyPeer(DataInUse data) {
        return node.rings().get() instanceof Ring ring
                && ring.members().stream().anyMatch(member -> node.peers().uses(member.getStoreId(), data));
    }
}
