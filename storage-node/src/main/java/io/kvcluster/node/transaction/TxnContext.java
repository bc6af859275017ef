package io.kvcluster.node.transaction;

import io.kvcluster.node.consensus.RaftGroups;
import io.kvcluster.node.peer.Peers;
import io.kvcluster.node.redis.ScriptThreads;
import io.kvcluster.node.seams.Clock;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The services that all leaders of this node share. See {@link Transactions.Setup}.
 *
 * @param forgottenHlc the claims and receipts of callers' keys count as absent up to this timestamp
 */
record TxnContext(
        Clock clock,
        Peers peers,
        RaftGroups groups,
        TxnRouter router,
        ReceiptQuota quota,
        long receiptMillis,
        LongSupplier historyStartMillis,
        AtomicLong forgottenHlc,
        ScriptThreads scripts) {}
