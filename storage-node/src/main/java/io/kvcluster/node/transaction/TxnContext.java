package io.kvcluster.node.transaction;

import io.kvcluster.node.consensus.RaftGroups;
import io.kvcluster.node.peer.Peers;
import io.kvcluster.node.redis.ScriptThreads;
import io.kvcluster.node.seams.Clock;
import java.util.function.LongSupplier;

/** The services that all leaders of this node share. See {@link Transactions.Setup}. */
record TxnContext(
        Clock clock,
        Peers peers,
        RaftGroups groups,
        TxnRouter router,
        ReceiptQuota quota,
        long receiptMillis,
        LongSupplier historyStartMillis,
        ScriptThreads scripts) {}
