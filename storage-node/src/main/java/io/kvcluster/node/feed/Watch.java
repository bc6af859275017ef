package io.kvcluster.node.feed;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyWatcher;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.WatchEvent;
import io.kvcluster.node.coordinator.ReadRecord;
import io.kvcluster.node.version.Dot;
import io.kvcluster.ring.Ring;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One watch: turns the output of a feed into events and tokens, and starts a new feed when it has to list again. */
final class Watch implements FeedConsumer, KeyWatcher.Subscription {
    /** The delay of a token after a batch of events, so that it covers the responses of all replicas. */
    private static final long PROGRESS_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Keeps a list that fails repeatedly from occupying the loop. */
    private static final long RELIST_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Watches owner;
    private final LoopFeeds host;
    private final KeyWatcher.Query query;
    private final KeyWatcher.Sink sink;
    private final long reservedBytes;
    private WatchTokens tokens;
    private @Nullable Feed feed;
    private boolean synced;
    private boolean progressScheduled;
    private long lastTokenNanos;
    private boolean ended;

    Watch(Watches owner, LoopFeeds host, Ring ring, KeyWatcher.Query query, KeyWatcher.Sink sink, long reservedBytes) {
        this.owner = owner;
        this.host = host;
        this.query = query;
        this.sink = sink;
        this.reservedBytes = reservedBytes;
        this.tokens = new WatchTokens(ring, query.range());
    }

    long reservedBytes() {
        return reservedBytes;
    }

    // --- starting

    /** @param ring the one that the constructor received */
    void start(Ring ring) {
        if (query.resume().isEmpty()) {
            open(ring, query.list() ? new FeedStart.Listing() : new FeedStart.Now());
            return;
        }
        switch (tokens.decode(query.resume())) {
            case WatchTokens.Decoded.Usable(FeedStart start) ->
                open(ring, start instanceof FeedStart.Now && query.list() ? new FeedStart.Listing() : start);
            case WatchTokens.Decoded.Gone(String why) -> onHistoryGone(why);
            case WatchTokens.Decoded.FromNewerRing _ ->
                fail(Reason.WRONG_EPOCH, true, "this node has not received the ring of the latest forced recovery yet");
            case WatchTokens.Decoded.Invalid(String why) -> fail(Reason.INVALID_PARAMETER, false, why);
        }
    }

    private void open(Ring ring, FeedStart start) {
        tokens = new WatchTokens(ring, query.range());
        synced = false;
        lastTokenNanos = host.services().nanos();
        Feed opened = new Feed(host, owner.nextFeedId(), ring, FeedScope.ofWatch(query.range()), start, this);
        feed = opened;
        if (start instanceof FeedStart.Listing) {
            sink.accept(new WatchEvent.Reset(tokens.encode(start)));
        }
        opened.open();
    }

    private void onHistoryGone(String why) {
        owner.countReset();
        Ring ring = host.services().node().rings().get();
        if (!query.list()) {
            fail(
                    Reason.HISTORY_GONE,
                    false,
                    "the watch cannot continue without a gap, because " + why + "; start it again with list=true");
        } else if (ring == null) {
            onFailure(Failure.NO_RING);
        } else {
            open(ring, new FeedStart.Listing());
        }
    }

    // --- events

    @Override
    public boolean isReady() {
        return sink.isReady();
    }

    @Override
    public void deliver(Key key, ReadRecord read, boolean listed, Runnable delivered) {
        Feed source = Objects.requireNonNull(feed);
        owner.reader().present(key, read, host.loop(), result -> {
            boolean deleted = result.siblings().isEmpty();
            if (!source.isClosed() && !(deleted && listed)) {
                owner.countEvent();
                long version = read.record().greatest().map(Dot::hlc).orElse(0L);
                sink.accept(deleted ? new WatchEvent.Delete(key, version) : new WatchEvent.Put(key, result));
            }
            delivered.run();
        });
    }

    @Override
    public void onCursorAdvanced() {
        if (synced && !progressScheduled) {
            progressScheduled = true;
            host.loop().schedule(PROGRESS_DELAY_NANOS, () -> {
                progressScheduled = false;
                sendProgress();
            });
        }
    }

    @Override
    public void onCaughtUp() {
        if (!ended) {
            synced = true;
            sink.accept(new WatchEvent.Synced(token()));
        }
    }

    @Override
    public void onTick() {
        FeedSettings settings = host.services().settings();
        if (host.services().nanos() - lastTokenNanos > settings.pollWait().toNanos() - settings.tickNanos() / 2) {
            sendProgress();
        }
    }

    /** A client that is not reading needs no keep-alive, and gets a token once it has caught up. */
    private void sendProgress() {
        if (feed != null && !feed.isClosed() && sink.isReady()) {
            sink.accept(new WatchEvent.Progress(token()));
        }
    }

    /** Until the watch is synced, a reconnect repeats its start. */
    private String token() {
        Feed current = Objects.requireNonNull(feed);
        lastTokenNanos = host.services().nanos();
        return tokens.encode(synced ? new FeedStart.After(current.cursor()) : current.start());
    }

    // --- ending

    @Override
    public void onFailure(Failure failure) {
        switch (failure) {
            case HISTORY_GONE -> {
                host.loop().schedule(RELIST_DELAY_NANOS, () -> {
                    if (!ended) {
                        onHistoryGone(
                                "the replicas no longer have the changes since its token, or the cluster had a forced recovery");
                    }
                });
            }
            case STALLED -> {
                owner.countStall();
                fail(
                        Reason.NOT_ENOUGH_REPLICAS,
                        true,
                        "the watch has not reached a quorum of replicas for "
                                + host.services().settings().stallAfter().toSeconds()
                                + " s; resume it on another node");
            }
            case OUT_OF_MEMORY ->
                fail(
                        Reason.OVERLOADED,
                        true,
                        "the client reads the watch too slowly, and the node needs its memory; resume it");
            case NO_RING ->
                fail(Reason.NO_RING, true, "a forced recovery excluded this node; resume the watch on another node");
        }
    }

    private void fail(Reason reason, boolean retryable, String message) {
        fail(new Outcome.NotApplied(reason, retryable, message));
    }

    /** Call on the watch's loop. */
    void fail(Outcome.NotApplied error) {
        if (!ended) {
            end();
            sink.fail(error);
        }
    }

    private void end() {
        if (!ended) {
            ended = true;
            if (feed != null) {
                feed.close();
            }
            owner.onEnded(this, host);
        }
    }

    @Override
    public void resume() {
        host.loop().post(() -> {
            if (feed != null) {
                feed.resume();
            }
        });
    }

    @Override
    public void cancel() {
        host.loop().post(this::end);
    }
}
