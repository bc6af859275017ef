package io.kvcluster.e2e.drain;

import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import io.kvcluster.e2e.testbed.TcpProxy;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A TCP proxy that can hold back all bytes to the server, and either all bytes to the client or those from the first
 * GOAWAY on. It drops nothing, and forwards a close only after the preceding bytes.
 */
final class HoldingProxy implements AutoCloseable {
    private static final int FRAME_HEADER_BYTES = 9;
    private static final int FRAME_TYPE_AT = 3;
    private static final int GOAWAY = 7;

    private final TcpProxy proxy;
    private final AtomicLong heldUpstreamBytes = new AtomicLong();
    private volatile boolean holdUpstream;
    private volatile boolean holdDownstream;
    private volatile boolean holdGoAway;
    private volatile boolean goAwayHeld;
    private volatile boolean serverClosed;

    HoldingProxy(int serverPort) {
        this.proxy = new TcpProxy(
                InetAddress.getLoopbackAddress().getHostAddress(),
                serverPort,
                () -> new TcpProxy.Taps(new Upstream(), new Downstream()));
    }

    int port() {
        return proxy.address().port();
    }

    void holdUpstream() {
        holdUpstream = true;
    }

    void holdDownstream() {
        holdDownstream = true;
    }

    /** Holds the first GOAWAY frame to the client, and everything after it. */
    void holdGoAway() {
        holdGoAway = true;
    }

    /** Resumes forwarding in both directions. */
    synchronized void release() {
        holdUpstream = false;
        holdDownstream = false;
        holdGoAway = false;
        notifyAll();
    }

    /** Returns the number of client bytes that have not been forwarded yet. */
    long heldUpstreamBytes() {
        return heldUpstreamBytes.get();
    }

    /** Returns true if the server has sent a GOAWAY that this proxy held back. */
    boolean isGoAwayHeld() {
        return goAwayHeld;
    }

    /** Returns true if the server has closed a connection. */
    boolean isServerClosed() {
        return serverClosed;
    }

    private final class Upstream implements TcpProxy.Tap {
        @Override
        public void onReceived(int bytes) {
            heldUpstreamBytes.addAndGet(bytes);
        }

        @Override
        public void forward(ByteString bytes, OutputStream to) throws IOException, InterruptedException {
            awaitUp();
            heldUpstreamBytes.addAndGet(-bytes.size());
            bytes.writeTo(to);
        }
    }

    /** Forwards frame by frame. An HTTP/2 server sends only frames. */
    private final class Downstream implements TcpProxy.Tap {
        private ByteString pending = ByteString.EMPTY;

        @Override
        public void forward(ByteString bytes, OutputStream to) throws IOException, InterruptedException {
            pending = pending.concat(bytes);
            while (pending.size() >= FRAME_HEADER_BYTES) {
                int length = FRAME_HEADER_BYTES
                        + Ints.fromBytes((byte) 0, pending.byteAt(0), pending.byteAt(1), pending.byteAt(2));
                if (pending.size() < length) {
                    return;
                }
                awaitDown(pending.byteAt(FRAME_TYPE_AT) == GOAWAY);
                pending.substring(0, length).writeTo(to);
                pending = pending.substring(length);
            }
        }

        @Override
        public void onEnd() throws InterruptedException {
            serverClosed = true;
            awaitDown(false);
        }
    }

    private synchronized void awaitUp() throws InterruptedException {
        while (holdUpstream) {
            wait();
        }
    }

    private synchronized void awaitDown(boolean goAway) throws InterruptedException {
        while (holdDownstream || (goAway && holdGoAway)) {
            goAwayHeld |= goAway;
            wait();
        }
    }

    @Override
    public void close() {
        proxy.close();
    }
}
