package io.kvcluster.node.transaction;

import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.consensus.RaftGroups;
import io.kvcluster.node.peer.Peers;
import io.kvcluster.node.redis.ScriptThreads;
import io.kvcluster.node.seams.Clock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The services that all leaders of this node share. See {@link Transactions.Setup}. */
record TxnContext(
        Clock clock,
        Peers peers,
        RaftGroups groups,
        TxnRouter router,
        ReceiptQuota quota,
        long receiptMillis,
        LongSupplier historyStartMillis,
        ScriptThreads scripts,
        Supplier<Outcome.@Nullable NotApplied> typesObstacle) {}
