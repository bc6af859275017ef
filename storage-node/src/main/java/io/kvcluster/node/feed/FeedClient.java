package io.kvcluster.node.feed;

import io.kvcluster.node.coordinator.ReadRecord;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.peer.NodeContext;
import io.kvcluster.node.peer.PeerFailure;
import io.kvcluster.node.peer.PeerMessageBuilders;
import io.kvcluster.node.peer.PeerResponseListener;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.proto.feed.ChangesRequest;
import io.kvcluster.proto.feed.ChangesResponse;
import io.kvcluster.proto.feed.FeedReadRequest;
import io.kvcluster.proto.feed.ScanRequest;
import io.kvcluster.proto.feed.ScanResponse;
import io.kvcluster.proto.peer.PeerMessage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of one loop's feeds to replicas, on this node or another. Each callback runs later on that loop, and
 * receives null if the request failed.
 */
final class FeedClient {
    /** A replica ends a poll up to this much later than requested. */
    private static final long POLL_SLACK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private interface LocalCall {
        void run() throws MalformedMessageException;
    }

    private interface Decoder<T> {
        T decode(PeerMessage response) throws MalformedMessageException;
    }

    private final FeedServices services;
    private final NodeContext node;
    private final Loop loop;
    private final long timeoutNanos;

    FeedClient(FeedServices services, Loop loop) {
        this.services = services;
        this.node = services.node();
        this.loop = loop;
        this.timeoutNanos = services.settings().requestTimeout().toNanos();
    }

    boolean isLocal(String storeId) {
        return storeId.equals(node.storeId());
    }

    /** Whether the store appears to be up. */
    boolean canReach(String storeId) {
        return isLocal(storeId) || node.peers().isReachable(storeId);
    }

    /** Whether the store is another node that has just started, and responds slowly. */
    boolean isColdPeer(String storeId) {
        return !isLocal(storeId) && node.peers().isWarmingUp(storeId);
    }

    void reportMalformed(String storeId, MalformedMessageException cause) {
        node.peers().reportMalformed(storeId, cause);
    }

    void poll(String storeId, long epoch, ChangesRequest request, Consumer<@Nullable ChangesResponse> done) {
        if (isLocal(storeId)) {
            run(() -> services.journals()
                    .poll(storeId, epoch, request, response -> loop.post(() -> done.accept(response))));
        } else {
            long waitNanos = TimeUnit.MILLISECONDS.toNanos(request.getWaitMillis()) + POLL_SLACK_NANOS;
            PeerMessage.Builder message =
                    PeerMessageBuilders.next().setEpoch(epoch).setChangesRequest(request);
            send(storeId, message, waitNanos + timeoutNanos, PeerMessage::getChangesResponse, done);
        }
    }

    /** Ends the feed's waiting poll, best effort. */
    void cancelPoll(String storeId, long feedId) {
        ChangesRequest cancel =
                ChangesRequest.newBuilder().setFeedId(feedId).setCancel(true).build();
        if (isLocal(storeId)) {
            run(() -> services.journals().poll(storeId, 0, cancel, _ -> {}));
        } else {
            node.peers().sendOneWay(storeId, PeerMessageBuilders.next().setChangesRequest(cancel));
        }
    }

    /** @param epoch see {@link JournalService#scan} */
    void scan(String storeId, int partition, long epoch, ScanRequest request, Consumer<@Nullable ScanResponse> done) {
        if (isLocal(storeId)) {
            runOnLoopOf(partition, done, () -> {
                ScanResponse response = services.journals().scan(partition, epoch, request);
                loop.post(() -> done.accept(response));
            });
        } else {
            PeerMessage.Builder message = PeerMessageBuilders.next()
                    .setEpoch(epoch)
                    .setPartition(partition)
                    .setScanRequest(request);
            send(storeId, message, timeoutNanos, PeerMessage::getScanResponse, done);
        }
    }

    void read(String storeId, int partition, FeedReadRequest request, Consumer<@Nullable ReadRecord> done) {
        if (isLocal(storeId)) {
            long deadline = services.nanos() + timeoutNanos;
            runOnLoopOf(
                    partition,
                    done,
                    () -> services.journals()
                            .read(partition, request, deadline, read -> loop.post(() -> done.accept(read))));
        } else {
            PeerMessage.Builder message =
                    PeerMessageBuilders.next().setPartition(partition).setFeedReadRequest(request);
            send(storeId, message, timeoutNanos, response -> ReadRecord.decode(response.getFeedReadResponse()), done);
        }
    }

    private <T> void runOnLoopOf(int partition, Consumer<@Nullable T> done, LocalCall call) {
        if (!node.loops().get(partition % node.loops().size()).offer(() -> run(call))) {
            loop.post(() -> done.accept(null));
        }
    }

    private static void run(LocalCall call) {
        try {
            call.run();
        } catch (MalformedMessageException bug) {
            throw new IllegalStateException("a local feed built an invalid request", bug);
        }
    }

    private <T> void send(
            String storeId,
            PeerMessage.Builder message,
            long withinNanos,
            Decoder<T> decoder,
            Consumer<@Nullable T> done) {
        if (!canReach(storeId)) {
            loop.post(() -> done.accept(null));
            return;
        }
        node.peers().sendRequest(storeId, message, loop, services.nanos() + withinNanos, new PeerResponseListener() {
            @Override
            public void onResponse(PeerMessage response) {
                T decoded = null;
                try {
                    decoded = decoder.decode(response);
                } catch (MalformedMessageException bad) {
                    reportMalformed(storeId, bad);
                }
                done.accept(decoded);
            }

            @Override
            public void onFailure(PeerFailure why) {
                done.accept(null);
            }
        });
    }
}
