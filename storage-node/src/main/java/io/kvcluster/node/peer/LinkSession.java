package io.kvcluster.node.peer;

import io.kvcluster.node.seams.Transport;
import io.kvcluster.proto.peer.Hello;
import io.kvcluster.proto.peer.Lane;
import io.kvcluster.proto.peer.PeerFrame;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.Renewal;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The state of one link from open to close. The transport thread reads and writes frames, the peer loop validates the
 * Hello and establishes the link, and any thread may queue messages.
 *
 * <p>The dialling side sends its Hello when the link opens. The accepting side validates it and replies with its own.
 * No other message is processed before that: frames that arrive during validation are buffered.
 */
final class LinkSession implements Transport.Listener<PeerFrame>, PeerRequestHandler.Responder {
    /** Maximum number of frames buffered while the Hello is validated. */
    private static final int MAX_EARLY_FRAMES = 256;

    private static final long MAX_EARLY_BYTES = 32L * 1024 * 1024;

    /** Raft heartbeats, votes and acknowledgements are no larger. They need no reservation, and the outbox limits their number. */
    private static final int CONTROL_MESSAGE_BYTES = 160;

    final boolean dialled;
    /** The store that was dialled; empty on an accepted link. */
    final String expectedStoreId;

    final long startedNanos;
    /** Set on a dialled session that only opens a new connection for an established one. */
    final @Nullable Renewal renews;

    final RenewableLink link;
    /** Peer loop only. */
    final LinkRenewals.State renewals = new LinkRenewals.State();

    private final PeerLinks links;
    private final FrameDispatcher dispatcher;
    private final Outbox outbox;
    private final LinkMemory memory;

    private volatile @Nullable Lane lane;

    private volatile @Nullable Peer peer;
    private volatile int frameBytes;
    private volatile boolean helloDue;
    private volatile boolean closed;
    private volatile boolean closeRequested;

    /** Peer loop only. */
    private long establishedNanos;

    /** Transport thread only. */
    private boolean helloReceived;

    private final ArrayDeque<PeerFrame> earlyFrames = new ArrayDeque<>();
    private long earlyBytes;

    /** @param lane null on an accepted link, whose lane is given by the peer's Hello */
    LinkSession(
            PeerLinks links,
            FrameDispatcher dispatcher,
            Outbox outbox,
            LinkMemory memory,
            @Nullable Lane lane,
            String expectedStoreId,
            @Nullable Renewal renews,
            long nowNanos) {
        this.links = links;
        this.dispatcher = dispatcher;
        this.outbox = outbox;
        this.memory = memory;
        this.lane = lane;
        this.dialled = lane != null;
        this.expectedStoreId = expectedStoreId;
        this.startedNanos = nowNanos;
        this.renews = renews;
        this.link = new RenewableLink(this, dialled);
        // A lane dials one link at a time, so the start time is unique. An accepted link gets its ID from the Hello.
        renewals.linkId = dialled ? nowNanos : 0;
    }

    // --- any thread

    boolean isEstablished() {
        return peer != null;
    }

    /** Returns the peer's store ID. Valid only after the link is established. */
    String storeId() {
        Peer other = peer;
        return other == null ? expectedStoreId : other.storeId;
    }

    boolean isClosed() {
        return closed;
    }

    boolean isClosing() {
        return closed || closeRequested;
    }

    /** After true, the caller must follow with {@link #onRequestEnded}. */
    boolean offerRequest(OutgoingMessage request) {
        if (closed || !memory.tryAddRequest(request.memoryBytes())) {
            return false;
        }
        if (outbox.offerRequest(request)) {
            return wake();
        }
        onRequestEnded(request);
        return false;
    }

    void onRequestEnded(OutgoingMessage request) {
        memory.requests.charge(-request.memoryBytes());
    }

    boolean offerOneWay(PeerMessage message) {
        OutgoingMessage outgoing = new OutgoingMessage(message);
        // A batch takes less memory than its heartbeats would take as separate messages.
        if (outgoing.bytes <= CONTROL_MESSAGE_BYTES || message.hasGroupHeartbeats()) {
            return !closed && outbox.offerRequest(outgoing) && wake();
        }
        outgoing.whileQueued = memory.requests;
        return offerRequest(outgoing);
    }

    void offerSystem(PeerMessage message) {
        outbox.add(new OutgoingMessage(message));
        wake();
    }

    @Override
    public void respond(PeerMessage.Builder response) {
        if (closed) {
            return;
        }
        PeerMessage built = response.build();
        OutgoingMessage message = new OutgoingMessage(built);
        if (message.bytes > Peer.MAX_MESSAGE_BYTES) {
            // Otherwise the peer would close the link and fail all its pending requests.
            message = new OutgoingMessage(PeerRejections.tooLarge(built));
        }
        if (!PeerRejections.isRefusable(built)) {
            memory.responses.charge(message.memoryBytes());
        } else if (!memory.tryAddResponse(message.memoryBytes())) {
            message = new OutgoingMessage(PeerRejections.overloaded(built));
            memory.responses.charge(message.memoryBytes());
        }
        message.whileQueued = memory.responses;
        if (outbox.offerResponse(message)) {
            wake();
        } else {
            close("response queue is full: the peer is not reading responses");
        }
    }

    void close(String reason) {
        closeRequested = true;
        link.close(reason);
    }

    int queued() {
        return outbox.depth();
    }

    private boolean wake() {
        if (outbox.tryMarkAwake()) {
            link.wake();
        }
        return true;
    }

    // --- peer loop

    /** Starts sending frames after the peer's Hello was accepted. On an accepted link, the first frame is our Hello. */
    void establish(Peer established, Lane peerLane, int bytes, long nowNanos) {
        establishedNanos = nowNanos;
        lane = peerLane;
        frameBytes = bytes;
        helloDue = !dialled;
        peer = established;
        link.wake();
    }

    /** Sends a new Hello on an established link, because its content has changed. */
    void resendHello() {
        helloDue = true;
        link.wake();
    }

    /** Valid only after the link is established. */
    long establishedNanos() {
        return establishedNanos;
    }

    Lane lane() {
        Lane known = lane;
        return known == null ? Lane.FOREGROUND : known;
    }

    String resolvedAddress() {
        return link.resolvedAddress();
    }

    String remoteAddress() {
        return link.remoteAddress();
    }

    // --- transport thread

    @Override
    public void opened(Transport.Link<PeerFrame> opened) {
        if (dialled) {
            Hello.Builder hello = links.hello(this).toBuilder().setLinkId(renewals.linkId);
            if (renews != null) {
                hello.setRenews(renews);
            }
            link.send(dispatcher.newFrame().setHello(hello).build());
        }
    }

    @Override
    public void received(PeerFrame frame) {
        if (!helloReceived) {
            onFirstFrame(frame);
            return;
        }
        Peer established = peer;
        if (established != null && earlyFrames.isEmpty()) {
            dispatcher.onFrame(established, this, frame);
        } else if (earlyFrames.size() < MAX_EARLY_FRAMES && earlyBytes < MAX_EARLY_BYTES) {
            bufferEarlyFrame(frame);
        } else {
            close("too many frames received before the handshake completed");
        }
    }

    /** Buffers a frame until the Hello has been validated. */
    private void bufferEarlyFrame(PeerFrame frame) {
        earlyBytes += frame.getSerializedSize();
        earlyFrames.add(frame);
    }

    private void onFirstFrame(PeerFrame frame) {
        if (!frame.hasHello()) {
            close("the first frame has no Hello");
            return;
        }
        helloReceived = true;
        links.runOnPeerLoop(() -> links.recordPeerHlc(frame.getHello().getStoreId(), frame.getHlc()));
        if (!links.isSelf(frame.getHello()) && !dispatcher.observeHlc(frame)) {
            close(FrameDispatcher.clockSkewReason(frame.getHello()));
            return;
        }
        if (frame.getMessagesCount() > 0) {
            // Messages in the Hello's frame also wait for validation.
            bufferEarlyFrame(frame.toBuilder().clearHello().build());
        }
        Hello hello = frame.getHello();
        links.runOnPeerLoop(() -> links.onHello(this, hello));
    }

    @Override
    public void ready() {
        Peer established = peer;
        if (established == null || closed) {
            return;
        }
        while (!earlyFrames.isEmpty()) {
            dispatcher.onFrame(established, this, earlyFrames.poll());
        }
        flush();
    }

    private void flush() {

        do {
            while (true) {
                // Leave the outbox awake: the transport calls ready() again.
                if (!link.isReady()) {
                    return;
                }
                PeerFrame.Builder frame = PeerFrame.newBuilder();
                if (helloDue) {
                    helloDue = false;
                    frame.setHello(links.hello(this));
                } else if (!outbox.drainTo(frame, frameBytes)) {
                    break;
                }
                link.send(dispatcher.finishFrame(frame).build());
            }
        } while (outbox.markIdleAndRecheck());
    }

    @Override
    public void closed(String reason) {
        closed = true;
        memory.close();
        links.sessionClosed(this, reason);
    }

    @Override
    public String toString() {
        return (dialled ? "link to " + expectedStoreId : "link from " + remoteAddress()) + " " + lane();
    }
}
