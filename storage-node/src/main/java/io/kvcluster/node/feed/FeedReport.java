package io.kvcluster.node.feed;

/**
 * The state of the change feed on this node, and its counters since startup.
 *
 * @param watches open watches
 * @param events put and delete events sent
 * @param resets watches that lost their history and listed again, or ended with HISTORY_GONE
 * @param stalls watches that ended because they completed no round in time
 * @param scans partition scans started
 * @param lagNanos the longest time for which an open watch has been behind a replica's journal
 * @param memoryBytes heap for journals, waiting polls, cursors, reported keys and timers
 */
public record FeedReport(
        int watches, long events, long resets, long stalls, long scans, long lagNanos, long memoryBytes) {}
