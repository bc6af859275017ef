package io.kvcluster.node.feed;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.coordinator.ReadRecord;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.proto.kv.Failure;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Delivers changed records, including tombstones and expired values, in rounds. The records can be merged in any order.
 * The first round starts when the feed opens. Confined to {@link Source#loop}.
 */
public final class RecordFeed {
    /** Opens record feeds. */
    public interface Source {
        /** The loop on which the feeds and their listeners run. */
        Loop loop();

        /** @param cursor of an earlier feed of the partition, on any node; empty to list all records first */
        RecordFeed open(Ring ring, int partition, String cursor, Listener listener);

        /**
         * Opens a feed that never loses history, because the link keeps the watermark at or below its floor.
         *
         * @param starts where to continue in each partition; not empty
         * @param keys selects the keys to read
         */
        RecordFeed openForLink(Ring ring, SortedMap<Integer, Position> starts, Predicate<Key> keys, Listener listener);
    }

    /** Receives the output. No method is called before {@link Source#open} returns, or after {@link #close}. */
    public interface Listener {
        /** While this is false, the feed starts no reads. It continues after {@link #resume}. */
        boolean isReady();

        void onRecord(Key key, KeyRecord record);

        /** One partition has completed the round. The position is valid only during this call. */
        default void onPartitionCompleted(int partition, Supplier<Position> position) {}

        /** Every write that was acknowledged at quorum or above before the round started has been delivered. */
        void onRoundCompleted();

        /** @param historyLost no cursor of this feed is usable, because a delete may have been missed */
        void onFailure(boolean historyLost);

        /** Null unless the listener also needs states that were replaced before they were read. */
        default @Nullable History history() {
            return null;
        }
    }

    /**
     * Receives the last leaderless state of each key in each interval, and each state that a delete replaced, if no read
     * has returned it. Such a state follows the later one.
     */
    public interface History {
        /** The number of the interval to which a timestamp belongs. */
        long intervalOf(long hlc);

        void onReplaced(Key key, KeyRecord record);

        /** Such a state may have been missed until now. */
        void onMissed();
    }

    /**
     * @param cursor continues after the delivered records
     * @param floor every change with an HLC timestamp up to this one was delivered
     */
    public record Position(String cursor, long floor) {}

    private final WatchTokens tokens;
    private final Listener listener;
    private @Nullable Feed feed;
    private boolean closed;

    static RecordFeed ofArchive(LoopFeeds host, long id, Ring ring, int partition, String cursor, Listener listener) {
        FeedScope scope = FeedScope.ofPartitions(FeedPolicy.ARCHIVE, List.of(partition), _ -> true);
        return new RecordFeed(
                host,
                id,
                ring,
                scope,
                listener,
                tokens -> cursor.isEmpty()
                        ? new WatchTokens.Decoded.Usable(new FeedStart.Listing())
                        : tokens.decode(cursor));
    }

    static RecordFeed ofLink(
            LoopFeeds host,
            long id,
            Ring ring,
            SortedMap<Integer, Position> starts,
            Predicate<Key> keys,
            Listener listener) {
        FeedScope scope = FeedScope.ofPartitions(FeedPolicy.LINK, List.copyOf(starts.keySet()), keys);
        return new RecordFeed(
                host,
                id,
                ring,
                scope,
                listener,
                tokens -> new WatchTokens.Decoded.Usable(new FeedStart.AfterEach(starts.values().stream()
                        .map(start -> cursorOrFloor(tokens, start))
                        .toList())));
    }

    /** Without a usable cursor, the feed scans for the keys above the floor. */
    private static FeedCursor cursorOrFloor(WatchTokens tokens, Position start) {
        List<FeedCursor.MemberCursor> members =
                tokens.decode(start.cursor()) instanceof WatchTokens.Decoded.Usable(FeedStart.After(FeedCursor cursor))
                        ? cursor.members()
                        : List.of();
        return new FeedCursor(start.floor(), PartitionCursor.NEVER, members);
    }

    private RecordFeed(
            LoopFeeds host,
            long id,
            Ring ring,
            FeedScope scope,
            Listener listener,
            Function<WatchTokens, WatchTokens.Decoded> decode) {
        this.tokens = new WatchTokens(ring, scope.range());
        this.listener = listener;
        WatchTokens.Decoded decoded = decode.apply(tokens);
        host.loop().post(() -> {
            if (closed) {
                return;
            }
            if (decoded instanceof WatchTokens.Decoded.Usable(FeedStart start)) {
                feed = new Feed(host, id, ring, scope, start, new Output());
                feed.open();
            } else {
                listener.onFailure(!(decoded instanceof WatchTokens.Decoded.FromNewerRing));
            }
        });
    }

    /** Returns the recovery epoch under which a valid cursor was issued. */
    public static long recoveryEpochOf(String cursor) {
        return WatchTokens.recoveryEpochOf(cursor);
    }

    /**
     * Call only after the previous round has completed.
     *
     * @param allReplicas the round also delivers the writes that a single replica has acknowledged
     */
    public void startRound(boolean allReplicas) {
        Objects.requireNonNull(feed).rounds().startUrgent(allReplicas);
    }

    /** Call only after the first round has completed. */
    public Position position() {
        FeedCursor cursor = Objects.requireNonNull(feed).cursor();
        FeedCursor withoutExpiries = new FeedCursor(cursor.floor(), PartitionCursor.NEVER, cursor.members());
        return new Position(tokens.encode(new FeedStart.After(withoutExpiries)), cursor.floor());
    }

    /** The listener may be ready again. */
    public void resume() {
        if (feed != null && !feed.isClosed()) {
            feed.resume();
        }
    }

    public void close() {
        closed = true;
        if (feed != null) {
            feed.close();
        }
    }

    private final class Output implements FeedConsumer {
        @Override
        public boolean isReady() {
            return !closed && listener.isReady();
        }

        @Override
        public void deliver(Key key, ReadRecord read, boolean listed, Runnable delivered) {
            if (!closed && !read.record().siblings().isEmpty()) {
                listener.onRecord(key, read.record());
            }
            delivered.run();
        }

        @Override
        public @Nullable History history() {
            return closed ? null : listener.history();
        }

        @Override
        public void onCursorAdvanced() {}

        @Override
        public void onPartitionCaughtUp(PartitionCursor partition) {
            if (!closed) {
                listener.onPartitionCompleted(partition.number(), () -> {
                    FeedCursor cursor = partition.save();
                    return new Position(tokens.encode(new FeedStart.After(cursor)), cursor.floor());
                });
            }
        }

        @Override
        public void onCaughtUp() {
            if (!closed) {
                listener.onRoundCompleted();
            }
        }

        @Override
        public void onTick() {}

        @Override
        public void onFailure(Failure failure) {
            closed = true;
            listener.onFailure(failure == Failure.HISTORY_GONE);
        }
    }
}
