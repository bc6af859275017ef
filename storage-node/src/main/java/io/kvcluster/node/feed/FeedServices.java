package io.kvcluster.node.feed;

import io.kvcluster.node.feed.journal.JournalService;
import io.kvcluster.node.peer.NodeContext;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * The node-wide dependencies of feeds. Thread-safe.
 *
 * @param hlcMillis the cluster time, by which values expire
 * @param openFeeds the number of open feeds on all loops
 */
record FeedServices(
        NodeContext node,
        FeedSettings settings,
        FeedMemory memory,
        JournalService journals,
        LongSupplier hlcMillis,
        AtomicInteger openFeeds,
        LongAdder scans) {
    long nanos() {
        return node.clock().nanos();
    }
}
