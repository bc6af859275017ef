package io.kvcluster.node.repair;

import io.kvcluster.node.peer.ByteRateLimiter;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.peer.PeerFailure;
import io.kvcluster.node.peer.PeerResponseListener;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.memory.MemoryAccount;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.ring.Ring;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the repair requests of one loop on the bulk lane, with the current ring epoch, and charges them to the loop's
 * rate limit and slow start.
 */
final class RepairClient {
    /** Larger messages do not fit into a bulk frame, and use the foreground lane like client traffic. */
    static final int BULK_MESSAGE_BYTES = 60 * 1024;

    private final RepairContext setup;
    private final RepairEvents events;
    private final Loop loop;
    private final ByteRateLimiter rateLimiter;
    private final RepairSlowStart slowStart;

    RepairClient(RepairContext setup, RepairEvents events, Loop loop) {
        this.setup = setup;
        this.events = events;
        this.loop = loop;
        this.rateLimiter = new ByteRateLimiter(
                setup.config().bytesPerSecond(), setup.node().clock().nanos());
        this.slowStart = new RepairSlowStart(setup.node(), setup.config().tick().toNanos());
    }

    RepairSlowStart slowStart() {
        return slowStart;
    }

    /**
     * @param bytes expected size of the request or response, which selects the lane
     * @param onError called with the reason if the request fails
     */
    void sendRequest(
            String storeId,
            int partition,
            PeerMessage.Builder request,
            int bytes,
            Consumer<PeerMessage> onSuccess,
            Consumer<PeerFailure> onError) {
        Ring ring = setup.node().rings().get();
        if (ring == null) {
            loop.post(() -> onError.accept(PeerFailure.NOT_SENT));
            return;
        }
        request.setEpoch(ring.epoch()).setPartition(partition);
        long deadline =
                setup.node().clock().nanos() + setup.config().requestTimeout().toNanos();
        PeerResponseListener listener = new PeerResponseListener() {
            @Override
            public void onResponse(PeerMessage response) {
                charge(storeId, 0, response.getSerializedSize());
                onSuccess.accept(response);
            }

            @Override
            public void onFailure(PeerFailure why) {
                onError.accept(why);
            }
        };
        charge(storeId, 1, request.build().getSerializedSize());
        if (bytes > BULK_MESSAGE_BYTES) {
            setup.node().peers().sendRequest(storeId, request, loop, deadline, listener);
        } else {
            setup.node().peers().sendBulkRequest(storeId, request, loop, deadline, listener);
        }
    }

    private void charge(String storeId, int requests, int bytes) {
        slowStart.charge(storeId, requests, bytes);
        rateLimiter.charge(bytes, setup.node().clock().nanos());
        events.bytesTransferred(bytes);
    }

    /** Runs the task when the rate limit allows, and not before {@code notBeforeNanos}. */
    void runWhenAllowed(long notBeforeNanos, Runnable task) {
        long wait = waitNanos(notBeforeNanos);
        if (wait <= 0) {
            task.run();
        } else {
            loop.schedule(wait, task);
        }
    }

    /** Returns the delay required by the rate limit and the peer; 0 or less if there is none. */
    long waitNanos(long notBeforeNanos) {
        long now = setup.node().clock().nanos();
        return Math.max(rateLimiter.waitNanos(now), notBeforeNanos - now);
    }

    /** Reports a malformed message from the store. */
    void reportMalformed(String storeId, MalformedMessageException cause) {
        setup.node().peers().reportMalformed(storeId, cause);
    }

    boolean isReachable(String storeId) {
        return setup.node().peers().isReachable(storeId);
    }

    @Nullable Ring ring() {
        return setup.node().rings().get();
    }

    MemoryAccount memory() {
        return setup.node().memory().account(MemoryUse.REPAIR);
    }

    long nanos() {
        return setup.node().clock().nanos();
    }
}
