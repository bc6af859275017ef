package io.kvcluster.node.seams.experiment;

import io.kvcluster.node.seams.Transport;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a link and holds back its frames during a network partition or an injected delay. It acts as the listener of
 * the real link and as the link of the owner. Both queues belong to the real link's thread; other threads use {@link
 * #wake}. Like a frame, a close does not cross a partition.
 */
final class FaultInjectingLink<F> implements Transport.Link<F>, Transport.Listener<F> {
    /** The link is not ready while at least this many bytes wait to be sent. */
    private static final long READY_BELOW_BYTES = 512 * 1024;
    /** The link closes if more than this many received bytes are held back. */
    private static final long MAX_RECEIVED_BYTES = 64L * 1024 * 1024;

    private final FaultInjectingTransport<F> transport;
    private final String host;
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile Transport.@Nullable Link<F> delegate;
    private volatile Transport.@Nullable Listener<F> owner;
    private volatile boolean opened;
    private volatile @Nullable String closeReason;
    private volatile boolean realClosed;

    private final FrameQueue<F> sent = new FrameQueue<>();
    private final FrameQueue<F> received = new FrameQueue<>();

    FaultInjectingLink(FaultInjectingTransport<F> transport, String host) {
        this.transport = transport;
        this.host = host;
    }

    void setDelegate(Transport.Link<F> link) {
        delegate = link;
    }

    void setListener(Transport.Listener<F> listener) {
        owner = listener;
    }

    /**
     * Ignores a link accepted during a partition, as if its first packet had been lost. The link closes when the
     * partition heals, so that the peer redials.
     */
    void ignore() {
        ended.set(true);
        closeReason = "connection timed out";
    }

    /** Called on the transport's loop. */
    void faultsChanged() {
        Faults faults = transport.faults();
        Transport.Link<F> link = delegate;
        String reason = closeReason;
        if (realClosed) {
            if (!faults.blocksFrom(host)) {
                finish("connection reset");
            }
        } else if (link != null && ended.get() && reason != null) {
            if (!faults.blocksTo(host)) {
                link.close(reason);
            }
        } else if (link != null) {
            link.wake();
        }
    }

    private void finish(String reason) {
        Transport.Listener<F> listener = owner;
        if (ended.compareAndSet(false, true) && listener != null) {
            listener.closed(reason);
        }
        if (realClosed) {
            transport.unregister(this);
        }
    }

    // --- Link methods, called by the owner

    @Override
    public boolean isReady() {
        Transport.Link<F> link = delegate;
        return link != null && link.isReady() && sent.bytes < READY_BELOW_BYTES;
    }

    @Override
    public void send(F frame) {
        add(sent, frame);
        drainSent();
    }

    @Override
    public void wake() {
        Transport.Link<F> link = delegate;
        if (link != null) {
            link.wake();
        }
    }

    @Override
    public void close(String reason) {
        closeReason = reason;
        Transport.Link<F> link = delegate;
        if (realClosed) {
            transport.loop().post(() -> finish(reason));
        } else if (link != null && opened) {
            link.wake();
        } else if (link != null) {
            link.close(reason);
        }
    }

    @Override
    public String resolvedAddress() {
        Transport.Link<F> link = delegate;
        return link == null ? host : link.resolvedAddress();
    }

    @Override
    public boolean isOutdated() {
        Transport.Link<F> link = delegate;
        return link != null && link.isOutdated();
    }

    @Override
    public String remoteAddress() {
        Transport.Link<F> link = delegate;
        return link == null ? host : link.remoteAddress();
    }

    // --- Listener methods, called by the real link

    @Override
    public void opened(Transport.Link<F> link) {
        delegate = link;
        opened = true;
        Transport.Listener<F> listener = owner;
        if (listener != null && !ended.get()) {
            listener.opened(this);
        }
    }

    @Override
    public void received(F frame) {
        if (ended.get()) {
            return;
        }
        add(received, frame);
        drainReceived();
        Transport.Link<F> link = delegate;
        if (received.bytes > MAX_RECEIVED_BYTES && link != null) {
            link.close("more than " + MAX_RECEIVED_BYTES + " bytes were held back by an injected network partition");
        }
    }

    @Override
    public void ready() {
        if (ended.get()) {
            return;
        }
        drainReceived();
        drainSent();
        String reason = closeReason;
        Transport.Link<F> link = delegate;
        Transport.Listener<F> listener = owner;
        if (reason == null) {
            if (listener != null) {
                listener.ready();
            }
        } else if (transport.faults().blocksTo(host)) {
            finish(reason);
        } else if (link != null) {
            link.close(reason);
        }
    }

    @Override
    public void closed(String reason) {
        realClosed = true;
        if (closeReason != null || !transport.faults().blocksFrom(host)) {
            finish(reason);
        }
        // Otherwise the owner is notified when the partition heals or when it closes the link itself.
    }

    // --- queued frames

    private void add(FrameQueue<F> waiting, F frame) {
        long due = transport.nanos() + transport.faults().delayNanos(host);
        waiting.add(frame, transport.sizeOf(frame), due);
    }

    private void drainReceived() {
        Transport.Listener<F> listener = owner;
        while (listener != null && !ended.get() && !transport.faults().blocksFrom(host) && isDue(received)) {
            listener.received(received.take());
        }
    }

    private void drainSent() {
        Transport.Link<F> link = delegate;
        while (link != null && !transport.faults().blocksTo(host) && isDue(sent)) {
            link.send(sent.take());
        }
    }

    /** Returns true if the first frame is due. Otherwise schedules a wake-up for its due time. */
    private boolean isDue(FrameQueue<F> waiting) {
        if (waiting.isEmpty()) {
            return false;
        }
        long left = waiting.firstDue() - transport.nanos();
        if (left > 0 && !waiting.wakeScheduled) {
            waiting.wakeScheduled = true;
            transport
                    .loop()
                    .post(() -> transport.loop().schedule(left, () -> {
                        waiting.wakeScheduled = false;
                        wake();
                    }));
        }
        return left <= 0;
    }

    /** A queue of frames with their due times. */
    private static final class FrameQueue<F> {
        private final ArrayDeque<Frame<F>> frames = new ArrayDeque<>();
        private volatile long bytes;
        /** Whether a wake-up is scheduled for the first frame. */
        private volatile boolean wakeScheduled;

        private record Frame<F>(F frame, int bytes, long dueNanos) {}

        boolean isEmpty() {
            return frames.isEmpty();
        }

        long firstDue() {
            return frames.element().dueNanos();
        }

        @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
        void add(F frame, int size, long dueNanos) {
            frames.add(new Frame<>(frame, size, dueNanos));
            bytes += size;
        }

        @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
        F take() {
            Frame<F> first = frames.remove();
            bytes -= first.bytes();
            return first.frame();
        }
    }
}
