package io.kvcluster.node.feed;

import java.util.LinkedHashSet;
import java.util.SequencedSet;

/** Starts the scans of a feed: for partitions that have not started, replicas without a position, and expiries without a timer. */
final class ScanScheduler {
    static final int MAX_SCANS = 4;

    /** A scan that the feed can do without is retried after at most 16 ticks. */
    private static final int MAX_DOUBLINGS = 4;

    private final Feed feed;
    private final FeedServices services;
    private final SequencedSet<PartitionCursor> queue = new LinkedHashSet<>();
    private int running;
    private boolean starting;

    /** False while every replica has a position and every expiry a timer. It saves idle feeds a pass over all their cursors. */
    private boolean hasGaps = true;

    ScanScheduler(Feed feed) {
        this.feed = feed;
        this.services = feed.host().services();
    }

    /** Queues the partitions that are due for a scan. */
    void tick(long now) {
        if (!hasGaps) {
            return;
        }
        hasGaps = false;
        long nowMillis = services.hlcMillis().getAsLong();
        for (PartitionCursor partition : feed.partitions()) {
            hasGaps |= hasGap(partition);
            if (partition.scan == null && needsScan(partition, nowMillis) && isDue(partition, now)) {
                queue.add(partition);
            }
        }
        startScans();
    }

    /** Call after a cursor lost its position, a replica was added, or an expiry got no timer. */
    void onGap() {
        hasGaps = true;
    }

    private static boolean hasGap(PartitionCursor partition) {
        return !partition.started
                || partition.untimedExpiriesFromMillis() != PartitionCursor.NEVER
                || partition.replicas.stream().anyMatch(cursor -> !cursor.hasPosition());
    }

    void onPositionLost(PartitionCursor partition) {
        onGap();
        if (partition.scan != null) {
            partition.scan.onPositionLost();
        } else if (partition.scanAttempts == 0) {
            queue.add(partition);
            feed.host().loop().post(this::startScans);
        }
    }

    private static boolean needsScan(PartitionCursor partition, long nowMillis) {
        if (!partition.started || partition.untimedExpiriesFromMillis() <= nowMillis) {
            return true;
        }
        for (int i = 0; i < partition.replicas.size(); i++) {
            ReplicaCursor cursor = partition.replicas.get(i);
            if (!cursor.hasPosition() && cursor.member.isReachable()) {
                return true;
            }
        }
        return false;
    }

    private boolean isDue(PartitionCursor partition, long now) {
        if (partition.scanAttempts == 0 || !partition.started) {
            return true;
        }
        long following = partition.replicas.stream()
                .filter(cursor -> cursor.hasPosition() && cursor.member.isReachable())
                .count();
        boolean essential =
                following <= partition.replicas.size() / 2 || feed.rounds().isUrgent();
        int doublings = essential ? 0 : Math.min(partition.scanAttempts - 1, MAX_DOUBLINGS);
        return now - partition.lastScanNanos >= (services.settings().tickNanos() / 2) << doublings;
    }

    private void startScans() {
        if (starting) {
            return;
        }
        starting = true;
        while (running < MAX_SCANS && !queue.isEmpty() && !feed.isClosed()) {
            PartitionCursor partition = queue.removeFirst();
            if (partition.scan == null
                    && needsScan(partition, services.hlcMillis().getAsLong())) {
                running++;
                services.scans().increment();
                partition.scan = new PartitionScan(feed, partition);
                partition.scan.start();
            }
        }
        starting = false;
    }

    /** @param retryNow the scan has changed the conditions, so that another one may achieve more */
    void onScanEnded(PartitionCursor partition, boolean retryNow) {
        running--;
        partition.scan = null;
        partition.lastScanNanos = services.nanos();
        if (!needsScan(partition, services.hlcMillis().getAsLong())) {
            partition.scanAttempts = 0;
        } else if (partition.scanAttempts++ == 0 && retryNow) {
            queue.add(partition);
        }
        startScans();
    }
}
