package io.kvcluster.node.repair;

import io.kvcluster.node.peer.AnswerListener;
import io.kvcluster.node.peer.PeerFailure;
import io.kvcluster.node.peer.UnreadableException;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.ring.Ring;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the repair requests of one loop on the bulk lane, with the current ring epoch, and charges them to the loop's
 * rate limit.
 */
final class RepairQueries {
    /** Larger messages do not fit into a bulk frame, and use the foreground lane like client traffic. */
    static final int BULK_MESSAGE_BYTES = 60 * 1024;

    /** First protocol version with anti-entropy repair. */
    static final int PROTOCOL = 2;

    private final RepairSetup setup;
    private final RepairEvents events;
    private final Loop loop;
    private final ByteBudget budget;

    RepairQueries(RepairSetup setup, RepairEvents events, Loop loop) {
        this.setup = setup;
        this.events = events;
        this.loop = loop;
        this.budget = new ByteBudget(
                setup.config().bytesPerSecond(), setup.node().clock().nanos());
    }

    /**
     * @param bytes expected size of the request or response, which selects the lane
     * @param failed called with the reason if the request fails
     */
    void ask(
            String storeId,
            int partition,
            PeerMessage.Builder question,
            int bytes,
            Consumer<PeerMessage> answered,
            Consumer<PeerFailure> failed) {
        Ring ring = setup.node().rings().get();
        if (ring == null) {
            loop.post(() -> failed.accept(PeerFailure.NOT_SENT));
            return;
        }
        question.setEpoch(ring.epoch()).setPartition(partition);
        long deadline =
                setup.node().clock().nanos() + setup.config().askDeadline().toNanos();
        AnswerListener listener = new AnswerListener() {
            @Override
            public void answered(PeerMessage answer) {
                moved(answer.getSerializedSize());
                answered.accept(answer);
            }

            @Override
            public void failed(PeerFailure why) {
                failed.accept(why);
            }
        };
        moved(question.build().getSerializedSize());
        if (bytes > BULK_MESSAGE_BYTES) {
            setup.node().peers().ask(storeId, question, loop, deadline, listener);
        } else {
            setup.node().peers().askInBulk(storeId, question, loop, deadline, listener);
        }
    }

    private void moved(int bytes) {
        budget.moved(bytes, setup.node().clock().nanos());
        events.bytesMoved(bytes);
    }

    /** Runs the task when the rate limit allows, and not before {@code notBeforeNanos}. */
    void whenAffordable(long notBeforeNanos, Runnable then) {
        long wait = waitNanos(notBeforeNanos);
        if (wait <= 0) {
            then.run();
        } else {
            loop.after(wait, then);
        }
    }

    /** Returns the delay required by the rate limit and the peer; 0 or less if there is none. */
    long waitNanos(long notBeforeNanos) {
        long now = setup.node().clock().nanos();
        return Math.max(budget.waitNanos(now), notBeforeNanos - now);
    }

    /** Reports a malformed message from the store. */
    void unreadable(String storeId, UnreadableException what) {
        setup.node().peers().unreadable(storeId, what);
    }

    boolean reachable(String storeId) {
        return setup.node().peers().isUp(storeId) && setup.node().peers().protocol(storeId) >= PROTOCOL;
    }

    @Nullable Ring ring() {
        return setup.node().rings().get();
    }

    long nanos() {
        return setup.node().clock().nanos();
    }
}
