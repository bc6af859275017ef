package io.kvcluster.node.feed;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.coordinator.ReadRecord;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.proto.kv.Failure;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Predicate;

/**
 * Delivers the changed records of several partitions to a link, in rounds. Unlike a {@link RecordFeed}, it never loses
 * history, because its consumer keeps the watermark at or below the floor. Its floors disregard the records that the
 * linked cluster has yet to send. The first round starts when the feed opens. Confined to the first core loop.
 */
public final class LinkFeed {
    public interface Source {
        /**
         * @param starts where to continue in each partition
         * @param keys selects the keys to read
         */
        LinkFeed open(
                Ring ring, SortedMap<Integer, RecordFeed.Position> starts, Predicate<Key> keys, Listener listener);
    }

    /** Receives the output. No method is called before {@link Source#open} returns, or after {@link #close}. */
    public interface Listener {
        /** While this is false, the feed starts no reads. It continues after {@link #resume}. */
        boolean isReady();

        void onRecord(Key key, KeyRecord record);

        /** The partition's writes that were acknowledged at quorum or above before the round have been delivered. */
        void onPartitionCompleted(int partition, RecordFeed.Position position);

        /** All partitions have completed the round. */
        void onRoundCompleted();

        /** The feed is closed. Another can continue at the reported positions. */
        void onFailure();
    }

    private final WatchTokens tokens;
    private final Listener listener;
    private final Feed feed;

    LinkFeed(
            LoopFeeds host,
            long id,
            Ring ring,
            SortedMap<Integer, RecordFeed.Position> starts,
            Predicate<Key> keys,
            Listener listener) {
        FeedScope scope = FeedScope.ofLink(List.copyOf(starts.keySet()), keys);
        this.tokens = new WatchTokens(ring, scope.range());
        this.listener = listener;
        this.feed = new Feed(
                host,
                id,
                ring,
                scope,
                new FeedStart.AfterEach(
                        starts.values().stream().map(this::decode).toList()),
                new Output());
        host.loop().post(() -> {
            if (!feed.isClosed()) {
                feed.open();
            }
        });
    }

    /** Without a usable cursor, the feed scans for the keys above the floor. */
    private FeedCursor decode(RecordFeed.Position start) {
        List<FeedCursor.MemberCursor> members =
                tokens.decode(start.cursor()) instanceof WatchTokens.Decoded.Usable(FeedStart.After(FeedCursor cursor))
                        ? cursor.members()
                        : List.of();
        return new FeedCursor(start.floor(), PartitionCursor.NEVER, members);
    }

    /**
     * Call only after the previous round has completed.
     *
     * @param allReplicas the round also delivers the writes that a single replica has acknowledged
     */
    public void startRound(boolean allReplicas) {
        feed.rounds().startUrgent(allReplicas);
    }

    /** The listener may be ready again. */
    public void resume() {
        if (!feed.isClosed()) {
            feed.resume();
        }
    }

    public void close() {
        feed.close();
    }

    private final class Output implements FeedConsumer {
        @Override
        public boolean isReady() {
            return listener.isReady();
        }

        @Override
        public void deliver(Key key, ReadRecord read, boolean listed, Runnable delivered) {
            if (!feed.isClosed() && !read.record().siblings().isEmpty()) {
                listener.onRecord(key, read.record());
            }
            delivered.run();
        }

        @Override
        public void onCursorAdvanced() {}

        @Override
        public void onPartitionCaughtUp(PartitionCursor partition) {
            if (!feed.isClosed()) {
                FeedCursor cursor = partition.save();
                listener.onPartitionCompleted(
                        partition.number(),
                        new RecordFeed.Position(tokens.encode(new FeedStart.After(cursor)), cursor.floor()));
            }
        }

        @Override
        public void onCaughtUp() {
            if (!feed.isClosed()) {
                listener.onRoundCompleted();
            }
        }

        @Override
        public void onTick() {}

        @Override
        public void onFailure(Failure failure) {
            listener.onFailure();
        }
    }
}
