package io.kvcluster.node.feed;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyWatcher;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.coordinator.RecordReader;
import io.kvcluster.node.feed.journal.JournalService;
import io.kvcluster.node.peer.RequestTable;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.ring.Ring;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The entry point of this package: admits watches and distributes them over the core loops. Thread-safe. */
public final class Watches implements KeyWatcher {
    private final String nodeName;
    private final FeedServices services;
    private final RecordReader reader;
    private final List<LoopFeeds> loops;

    /** The open watches of each loop. Each set is confined to its loop. */
    private final Map<LoopFeeds, Set<Watch>> byLoop = new HashMap<>();

    private final AtomicInteger open = new AtomicInteger();
    private final AtomicInteger nextLoop = new AtomicInteger();
    private final AtomicLong feedIds = new AtomicLong();
    private final LongAdder events = new LongAdder();
    private final LongAdder resets = new LongAdder();
    private final LongAdder stalls = new LongAdder();
    private volatile boolean closed;

    /** @param hlcMillis the cluster time, by which values expire */
    public Watches(
            String nodeName,
            JournalService.Setup setup,
            FeedSettings settings,
            RandomGenerator random,
            LongSupplier hlcMillis) {
        FeedMemory memory = FeedMemory.of(setup.node().memory().account(MemoryUse.FEEDS), settings.memoryBytes());
        JournalService journals = new JournalService(setup, random, settings.journalBytes(), memory.parkingBytes());
        this.nodeName = nodeName;
        this.reader = setup.reader();
        this.services = new FeedServices(
                setup.node(), settings, memory, journals, hlcMillis, new AtomicInteger(), new LongAdder());
        this.loops = setup.node().loops().stream()
                .map(loop -> new LoopFeeds(services, loop))
                .toList();
        loops.forEach(loop -> byLoop.put(loop, new LinkedHashSet<>()));
    }

    /** Registers the handlers for the feeds of other nodes. */
    public void register(RequestTable table) {
        services.journals().register(table);
    }

    @Override
    public Subscription watch(Query query, Sink sink) {
        Ring ring = services.node().rings().get();
        if (ring == null) {
            sink.fail(new Outcome.NotApplied(Reason.NO_RING, true, "node " + nodeName + " has no ring yet"));
            return Subscription.ENDED;
        }
        long bytes = Feed.idleBytes(ring, query.range());
        Outcome.NotApplied refusal = admit(bytes);
        if (refusal != null) {
            sink.fail(refusal);
            return Subscription.ENDED;
        }
        // A watch on one key runs on the loop that reads it.
        int turn = query.range().isExact() ? ring.partitionOf(query.range().prefix()) : nextLoop.getAndIncrement();
        LoopFeeds host = loops.get(Math.floorMod(turn, loops.size()));
        Watch watch = new Watch(this, host, ring, query, sink, bytes);
        host.loop().post(() -> {
            watchesOf(host).add(watch);
            if (closed) {
                watch.fail(shuttingDown());
            } else {
                watch.start(ring);
            }
        });
        return watch;
    }

    private Outcome.@Nullable NotApplied admit(long bytes) {
        int limit = services.settings().maxWatches();
        boolean tooMany = open.incrementAndGet() > limit;
        if (!tooMany && services.memory().cursors().tryReserve(bytes)) {
            return null;
        }
        int others = open.decrementAndGet();
        String cause = tooMany
                ? "has reached its limit of " + limit + " watches"
                : "has no memory for more than its " + others + " watches";
        return new Outcome.NotApplied(
                Reason.OVERLOADED,
                true,
                "node " + nodeName + " " + cause + "; use another node, or fewer and wider watches");
    }

    private Outcome.NotApplied shuttingDown() {
        return new Outcome.NotApplied(
                Reason.SHUTTING_DOWN, true, "node " + nodeName + " is shutting down; resume the watch on another node");
    }

    /** Ends all watches with SHUTTING_DOWN, and the waiting polls of other nodes. Both would delay a graceful shutdown. */
    public void close() {
        closed = true;
        services.journals().close();
        for (LoopFeeds host : loops) {
            host.loop().post(() -> List.copyOf(watchesOf(host)).forEach(watch -> watch.fail(shuttingDown())));
        }
    }

    /** Record feeds share the memory and the limits of watches. */
    public RecordFeed.Source recordFeeds() {
        LoopFeeds host = loops.getFirst();
        return new RecordFeed.Source() {
            @Override
            public Loop loop() {
                return host.loop();
            }

            @Override
            public RecordFeed open(Ring ring, int partition, String cursor, RecordFeed.Listener listener) {
                return RecordFeed.ofArchive(host, nextFeedId(), ring, partition, cursor, listener);
            }

            @Override
            public RecordFeed openForLink(
                    Ring ring,
                    SortedMap<Integer, RecordFeed.Position> starts,
                    Predicate<Key> keys,
                    RecordFeed.Listener listener) {
                return RecordFeed.ofLink(host, nextFeedId(), ring, starts, keys, listener);
            }
        };
    }

    public FeedReport report() {
        return new FeedReport(
                open.get(),
                events.sum(),
                resets.sum(),
                stalls.sum(),
                services.scans().sum(),
                loops.stream().mapToLong(LoopFeeds::lagNanos).max().orElse(0),
                services.memory().used() + services.journals().memoryBytes());
    }

    // --- for watches

    private Set<Watch> watchesOf(LoopFeeds host) {
        return Objects.requireNonNull(byLoop.get(host));
    }

    void onEnded(Watch watch, LoopFeeds host) {
        watchesOf(host).remove(watch);
        services.memory().cursors().release(watch.reservedBytes());
        open.decrementAndGet();
    }

    RecordReader reader() {
        return reader;
    }

    long nextFeedId() {
        return feedIds.incrementAndGet();
    }

    void countEvent() {
        events.increment();
    }

    void countReset() {
        resets.increment();
    }

    void countStall() {
        stalls.increment();
    }
}
