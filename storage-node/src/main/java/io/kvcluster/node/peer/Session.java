package io.kvcluster.node.peer;

import io.kvcluster.node.seams.Transport;
import io.kvcluster.proto.peer.Hello;
import io.kvcluster.proto.peer.Lane;
import io.kvcluster.proto.peer.PeerFrame;
import io.kvcluster.proto.peer.PeerMessage;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The state of one link from open to close. The transport thread reads and writes frames, the peer loop validates the
 * Hello and establishes the link, and any thread may queue messages.
 *
 * <p>The dialling side sends its Hello when the link opens. The accepting side validates it and replies with its own.
 * No other message is processed before that: frames that arrive during validation are buffered.
 */
final class Session implements Transport.Listener<PeerFrame>, PeerRequestHandler.Responder {
    /** Maximum number of frames buffered while the Hello is validated. */
    private static final int EARLY_FRAMES = 256;

    private static final long EARLY_BYTES = 32L * 1024 * 1024;

    final boolean dialled;
    /** The store that was dialled; empty on an accepted link. */
    final String expectedStoreId;

    final long startedNanos;
    private final Links links;
    private final Inbound inbound;
    private final Outbox outbox;

    private volatile @Nullable Lane lane;
    private volatile Transport.@Nullable Link<PeerFrame> link;
    private volatile @Nullable Peer peer;
    private volatile int frameBytes;
    private volatile boolean headsInBodies;
    private volatile boolean helloDue;
    private volatile boolean closed;
    private volatile @Nullable String closeWhenOpened;

    /** Peer loop only. */
    private long establishedNanos;

    /** Transport thread only. */
    private boolean heardHello;

    private final ArrayDeque<PeerFrame> early = new ArrayDeque<>();
    private long earlyBytes;

    /** @param lane null on an accepted link, whose lane is given by the peer's Hello */
    Session(Links links, Inbound inbound, Outbox outbox, @Nullable Lane lane, String expectedStoreId, long nowNanos) {
        this.links = links;
        this.inbound = inbound;
        this.outbox = outbox;
        this.lane = lane;
        this.dialled = lane != null;
        this.expectedStoreId = expectedStoreId;
        this.startedNanos = nowNanos;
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

    /** Converts a request to the legacy format if the peer requires it. */
    void adapt(PeerMessage.Builder request) {
        if (headsInBodies) {
            EarlierForm.fill(request);
        }
    }

    boolean offerRequest(Outgoing request) {
        return !closed && outbox.offerRequest(request) && wake();
    }

    void offerSystem(PeerMessage message) {
        outbox.add(new Outgoing(message));
        wake();
    }

    @Override
    public void answer(PeerMessage.Builder answer) {
        if (closed) {
            return;
        }
        Outgoing message = new Outgoing(answer.build());
        Peer asker = peer;
        if (asker != null && message.bytes > asker.messageBytes()) {
            // Otherwise the peer would close the link and fail all its pending requests.
            message = new Outgoing(Refusals.tooLarge(message.message));
        }
        if (outbox.offerAnswer(message)) {
            wake();
        } else {
            close("response queue is full: the peer is not reading responses");
        }
    }

    void close(String why) {
        closeWhenOpened = why;
        Transport.Link<PeerFrame> opened = link;
        if (opened != null) {
            opened.close(why);
        }
    }

    int queued() {
        return outbox.depth();
    }

    private boolean wake() {
        if (outbox.mustWake()) {
            Transport.Link<PeerFrame> opened = link;
            if (opened != null) {
                opened.wake();
            }
        }
        return true;
    }

    // --- peer loop

    /** @param connecting the link returned by {@link Transport#connect}, not yet open */
    void connecting(Transport.Link<PeerFrame> connecting) {
        link = connecting;
    }

    /** Starts sending frames after the peer's Hello was accepted. On an accepted link, the first frame is our Hello. */
    void establish(Peer established, Lane theirs, int bytes, long nowNanos) {
        establishedNanos = nowNanos;
        lane = theirs;
        frameBytes = bytes;
        headsInBodies = established.protocol < Handshake.HEADS;
        helloDue = !dialled;
        peer = established;
        sayAgain();
    }

    /** Sends a new Hello on an established link, because its content has changed. */
    void helloAgain() {
        helloDue = true;
        sayAgain();
    }

    private void sayAgain() {
        Transport.Link<PeerFrame> opened = link;
        if (opened != null) {
            opened.wake();
        }
    }

    /** Valid only after the link is established. */
    long establishedNanos() {
        return establishedNanos;
    }

    Lane lane() {
        Lane known = lane;
        return known == null ? Lane.FOREGROUND : known;
    }

    String presentAddress() {
        Transport.Link<PeerFrame> opened = link;
        return opened == null ? "" : opened.presentAddress();
    }

    String remoteAddress() {
        Transport.Link<PeerFrame> opened = link;
        return opened == null ? "" : opened.remoteAddress();
    }

    // --- transport thread

    @Override
    public void opened(Transport.Link<PeerFrame> opened) {
        link = opened;
        String unwanted = closeWhenOpened;
        if (unwanted != null) {
            opened.close(unwanted);
        } else if (dialled) {
            opened.send(inbound.stamped().setHello(links.hello(this)).build());
        }
    }

    @Override
    public void received(PeerFrame frame) {
        if (!heardHello) {
            firstFrame(frame);
            return;
        }
        Peer established = peer;
        if (established != null && early.isEmpty()) {
            inbound.frame(established, this, frame);
        } else if (early.size() < EARLY_FRAMES && earlyBytes < EARLY_BYTES) {
            keep(frame);
        } else {
            close("too many frames received before the handshake completed");
        }
    }

    /** Buffers a frame until the Hello has been validated. */
    private void keep(PeerFrame frame) {
        earlyBytes += frame.getSerializedSize();
        early.add(frame);
    }

    private void firstFrame(PeerFrame frame) {
        if (!frame.hasHello()) {
            close("the first frame has no Hello");
            return;
        }
        heardHello = true;
        links.onLoop(() -> links.showed(frame.getHello().getStoreId(), frame.getHlc()));
        if (!links.isOwn(frame.getHello()) && !inbound.observe(frame)) {
            close(Inbound.skewed(frame.getHello()));
            return;
        }
        if (frame.getMessagesCount() > 0) {
            // Messages in the Hello's frame also wait for validation.
            keep(frame.toBuilder().clearHello().build());
        }
        Hello hello = frame.getHello();
        links.onLoop(() -> links.judge(this, hello));
    }

    @Override
    public void ready() {
        Peer established = peer;
        if (established == null || closed) {
            return;
        }
        while (!early.isEmpty()) {
            inbound.frame(established, this, early.poll());
        }
        flush();
    }

    private void flush() {
        Transport.Link<PeerFrame> open = link;
        if (open == null) {
            return;
        }
        do {
            while (true) {
                // Leave the outbox awake: the transport calls ready() again.
                if (!open.isReady()) {
                    return;
                }
                PeerFrame.Builder frame = PeerFrame.newBuilder();
                if (helloDue) {
                    // Send the Hello in its own frame: older releases ignore messages in the frame of the first Hello.
                    helloDue = false;
                    frame.setHello(links.hello(this));
                } else if (!outbox.fill(frame, frameBytes)) {
                    break;
                }
                open.send(inbound.stamp(frame).build());
            }
        } while (outbox.restAndRecheck());
    }

    @Override
    public void closed(String why) {
        closed = true;
        links.sessionClosed(this, why);
    }

    @Override
    public String toString() {
        return (dialled ? "link to " + expectedStoreId : "link from " + remoteAddress()) + " " + lane();
    }
}
