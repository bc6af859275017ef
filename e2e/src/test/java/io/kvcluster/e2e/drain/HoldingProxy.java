package io.kvcluster.e2e.drain;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A TCP proxy that can hold back all bytes to the server, and either all bytes to the client or those from the first
 * GOAWAY on. It drops nothing, and forwards a close only after the preceding bytes.
 */
final class HoldingProxy implements AutoCloseable {
    private static final int FRAME_HEADER_BYTES = 9;
    private static final int FRAME_TYPE_AT = 3;
    private static final int GOAWAY = 7;
    private static final byte[] END = {};

    private final InetSocketAddress server;
    private final ServerSocket listener;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition released = lock.newCondition();
    private final AtomicLong heldUpstreamBytes = new AtomicLong();
    private volatile boolean holdUpstream;
    private volatile boolean holdDownstream;
    private volatile boolean holdGoAway;
    private volatile boolean goAwayHeld;
    private volatile boolean serverClosed;

    HoldingProxy(int serverPort) throws IOException {
        this.server = new InetSocketAddress(InetAddress.getLoopbackAddress(), serverPort);
        this.listener = new ServerSocket(0, 16, InetAddress.getLoopbackAddress());
        Thread.startVirtualThread(this::accept);
    }

    int port() {
        return listener.getLocalPort();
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
    void release() {
        lock.lock();
        try {
            holdUpstream = false;
            holdDownstream = false;
            holdGoAway = false;
            released.signalAll();
        } finally {
            lock.unlock();
        }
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

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                sockets.add(client);
                Thread.startVirtualThread(() -> connect(client));
            }
        } catch (SocketException closed) {
            // The test has closed the listener.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void connect(Socket client) {
        try (client;
                Socket to = new Socket()) {
            to.connect(server);
            to.setTcpNoDelay(true);
            client.setTcpNoDelay(true);
            sockets.add(to);
            BlockingQueue<byte[]> up = new LinkedBlockingQueue<>();
            Thread.startVirtualThread(() -> readFromClient(client, up));
            Thread passing = Thread.startVirtualThread(() -> forwardToServer(up, to));
            forwardToClient(to, client);
            passing.interrupt();
            passing.join();
        } catch (IOException noServer) {
            // The client sees a connection that closes immediately.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void readFromClient(Socket client, BlockingQueue<byte[]> up) {
        byte[] chunk = new byte[64 * 1024];
        try {
            InputStream in = client.getInputStream();
            for (int length = in.read(chunk); length >= 0; length = in.read(chunk)) {
                heldUpstreamBytes.addAndGet(length);
                up.add(Arrays.copyOf(chunk, length));
            }
        } catch (IOException ended) {
            // The client may disconnect at any time.
        }
        up.add(END);
    }

    private void forwardToServer(BlockingQueue<byte[]> up, Socket to) {
        try {
            for (byte[] chunk = up.take(); chunk != END; chunk = up.take()) {
                awaitUp();
                heldUpstreamBytes.addAndGet(-chunk.length);
                to.getOutputStream().write(chunk);
            }
            to.shutdownOutput();
        } catch (IOException | InterruptedException ended) {
            // The server may disconnect at any time.
        }
    }

    /** Forwards server output frame by frame. An HTTP/2 server sends only frames. */
    private void forwardToClient(Socket from, Socket client) {
        try (client) {
            DataInputStream in = new DataInputStream(from.getInputStream());
            OutputStream out = client.getOutputStream();
            byte[] header = new byte[FRAME_HEADER_BYTES];
            while (true) {
                in.readFully(header);
                int length = (header[0] & 0xff) << 16 | (header[1] & 0xff) << 8 | (header[2] & 0xff);
                byte[] payload = in.readNBytes(length);
                awaitDown(header[FRAME_TYPE_AT] == GOAWAY);
                out.write(header);
                out.write(payload);
                out.flush();
            }
        } catch (EOFException | SocketException end) {
            serverClosed = true;
            awaitDown(false);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void awaitUp() throws InterruptedException {
        lock.lock();
        try {
            while (holdUpstream) {
                released.await();
            }
        } finally {
            lock.unlock();
        }
    }

    private void awaitDown(boolean goAway) {
        lock.lock();
        try {
            while (holdDownstream || (goAway && holdGoAway)) {
                goAwayHeld |= goAway;
                released.awaitUninterruptibly();
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() throws IOException {
        release();
        listener.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
