package io.kvcluster.node.feed;

import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.memory.ByteBudget;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The feeds of one core loop, and the resources that they share. Confined to that loop. */
final class LoopFeeds {
    private final FeedServices services;
    private final Loop loop;
    private final FeedClient client;
    private final ReadPermits permits;
    private final ScanQueue scanQueue;
    private final Set<Feed> feeds = new LinkedHashSet<>();
    private boolean ticking;
    private volatile long lagNanos;

    LoopFeeds(FeedServices services, Loop loop) {
        this.services = services;
        this.loop = loop;
        this.client = new FeedClient(services, loop);
        this.scanQueue = new ScanQueue(loop, this::hasRoomForReports);
        this.permits = new ReadPermits(
                services.memory().readBytes() / services.node().loops().size());
    }

    FeedServices services() {
        return services;
    }

    Loop loop() {
        return loop;
    }

    FeedClient client() {
        return client;
    }

    ScanQueue scanQueue() {
        return scanQueue;
    }

    ReadPermits permits() {
        return permits;
    }

    /** As of the last tick. Thread-safe. */
    long lagNanos() {
        return lagNanos;
    }

    void add(Feed feed) {
        feeds.add(feed);
        services.openFeeds().incrementAndGet();
        if (!ticking) {
            ticking = true;
            loop.schedule(services.settings().tickNanos(), this::tick);
        }
    }

    void remove(Feed feed) {
        if (feeds.remove(feed)) {
            services.openFeeds().decrementAndGet();
        }
    }

    private void tick() {
        ByteBudget reports = services.memory().reports();
        if (reports.used() > reports.limit() / 4 * 3) {
            failPausedFeeds();
        }
        long now = services.nanos();
        long lag = 0;
        for (Feed feed : List.copyOf(feeds)) {
            feed.tick(now);
            lag = Math.max(lag, feed.lagNanos(now));
        }
        lagNanos = lag;
        ticking = !feeds.isEmpty();
        if (ticking) {
            loop.schedule(services.settings().tickNanos(), this::tick);
        }
    }

    /** Whether a page of reports may be added. Otherwise the caller retries later. */
    boolean hasRoomForReports() {
        return services.memory().reports().hasRoom();
    }

    /**
     * Ends the feeds whose consumers are not ready, to free the memory of their reported keys. A link pauses its feed
     * routinely and is exempt: its next feed would repeat the same scan, and never finish it.
     */
    private void failPausedFeeds() {
        for (Feed feed : List.copyOf(feeds)) {
            if (feed.reads().isPaused() && !feed.policy().finishesScans()) {
                feed.fail(FeedConsumer.Failure.OUT_OF_MEMORY);
            }
        }
    }
}
