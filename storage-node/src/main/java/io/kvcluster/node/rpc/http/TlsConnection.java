package io.kvcluster.node.rpc.http;

import io.helidon.common.buffers.BufferData;
import io.helidon.common.buffers.DataReader;
import io.helidon.common.buffers.DataWriter;
import io.helidon.webserver.ServerConnectionException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * The server side of TLS on a blocking connection. Helidon's own TLS cannot answer a plaintext client, and neither limits nor
 * times out handshakes. One thread may read while another writes. Failures throw {@link ServerConnectionException}.
 */
final class TlsConnection implements DataWriter {
    private static final int RECORD_PLAINTEXT_BYTES = 16 * 1024;
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    /** The engine needs space for the largest record on every write. Sharing the buffers keeps idle connections small. */
    private static final BlockingQueue<ByteBuffer> SPARE_BUFFERS = new ArrayBlockingQueue<>(32);

    private final SSLEngine engine;
    private final DataReader socketReader;
    private final DataWriter socketWriter;

    /** Records must reach the socket in the order of their encryption. */
    private final Semaphore writePermit = new Semaphore(1);

    private ByteBuffer received = NOTHING;

    TlsConnection(SSLEngine engine, DataReader socketReader, DataWriter socketWriter) {
        this.engine = engine;
        this.socketReader = socketReader;
        this.socketWriter = socketWriter;
    }

    /** @param cpuPermits one is held during each expensive step, but never while waiting for the client */
    void handshake(Semaphore cpuPermits) throws InterruptedException {
        try {
            engine.beginHandshake();
            while (true) {
                switch (engine.getHandshakeStatus()) {
                    case NEED_TASK -> runTasks(cpuPermits);
                    case NEED_WRAP -> send(NOTHING);
                    case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> decryptRecord();
                    case FINISHED, NOT_HANDSHAKING -> {
                        return;
                    }
                }
            }
        } catch (SSLException failure) {
            throw new ServerConnectionException("the TLS handshake failed", failure);
        }
    }

    private void runTasks(Semaphore cpuPermits) throws InterruptedException {
        cpuPermits.acquire();
        try {
            for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
                task.run();
            }
        } finally {
            cpuPermits.release();
        }
    }

    /** Returns the chain that the client presented in the handshake, which may be empty. */
    List<X509Certificate> clientCertificates() {
        try {
            return Stream.of(engine.getSession().getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (SSLPeerUnverifiedException none) {
            return List.of();
        }
    }

    /** Blocks until at least one byte of application data has arrived. */
    byte[] read() {
        try {
            while (true) {
                ByteBuffer plaintext = decryptRecord();
                switch (engine.getHandshakeStatus()) {
                    // It would bypass the limit on handshakes, and could change the client certificate.
                    case NEED_TASK -> throw new SSLException("renegotiation is not supported");
                    // The client requested a key update.
                    case NEED_WRAP -> send(NOTHING);
                    default -> {}
                }
                if (plaintext.position() > 0) {
                    byte[] bytes = new byte[plaintext.position()];
                    plaintext.get(0, bytes);
                    return bytes;
                }
            }
        } catch (SSLException failure) {
            throw new ServerConnectionException("cannot read from the TLS connection", failure);
        }
    }

    private ByteBuffer decryptRecord() throws SSLException {
        while (true) {
            if (received.hasRemaining()) {
                // A record is larger than its plaintext, so an overflow also means that the record is incomplete.
                ByteBuffer plaintext = ByteBuffer.allocate(received.remaining());
                switch (engine.unwrap(received, plaintext).getStatus()) {
                    case OK -> {
                        return plaintext;
                    }
                    case BUFFER_UNDERFLOW, BUFFER_OVERFLOW -> {}
                    case CLOSED -> throw new DataReader.InsufficientDataAvailableException();
                }
            }
            receiveMore();
        }
    }

    private void receiveMore() {
        socketReader.ensureAvailable();
        byte[] more = socketReader.readBytes(socketReader.available());
        received = received.hasRemaining()
                ? ByteBuffer.allocate(received.remaining() + more.length)
                        .put(received)
                        .put(more)
                        .flip()
                : ByteBuffer.wrap(more);
    }

    @Override
    public void write(BufferData... buffers) {
        writeNow(buffers);
    }

    @Override
    public void write(BufferData buffer) {
        writeNow(buffer);
    }

    @Override
    public void writeNow(BufferData... buffers) {
        writeNow(BufferData.create(buffers));
    }

    /** Helidon passes the headers and body of a response in one buffer, so a small response is one record. */
    @Override
    public void writeNow(BufferData buffer) {
        byte[] plaintext = new byte[Math.min(buffer.available(), RECORD_PLAINTEXT_BYTES)];
        try {
            while (buffer.available() > 0) {
                send(ByteBuffer.wrap(plaintext, 0, buffer.read(plaintext)));
            }
        } catch (SSLException failure) {
            throw new ServerConnectionException("cannot write to the TLS connection", failure);
        }
    }

    /** Sends the pending alert or close_notify. Without the latter, a client cannot tell a complete stream from a truncated one. */
    void sendClose() {
        engine.closeOutbound();
        try {
            send(NOTHING);
        } catch (SSLException | UncheckedIOException | ServerConnectionException expected) {
            // The client is gone, or the connection has already failed.
        }
    }

    /** Sends the plaintext and all pending handshake messages, with as few writes as the buffer allows. */
    private void send(ByteBuffer plaintext) throws SSLException {
        try {
            writePermit.acquire();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new SSLException("interrupted while writing", interrupted);
        }
        ByteBuffer records = takeBuffer();
        try {
            SSLEngineResult result;
            do {
                result = engine.wrap(plaintext, records);
                if (result.getStatus() == SSLEngineResult.Status.BUFFER_OVERFLOW) {
                    flush(records);
                } else if (result.bytesProduced() == 0) {
                    break;
                }
            } while (plaintext.hasRemaining()
                    || result.getHandshakeStatus() == SSLEngineResult.HandshakeStatus.NEED_WRAP);
            flush(records);
            if (plaintext.hasRemaining()) {
                throw new SSLException("the connection is closed");
            }
        } finally {
            boolean _ = SPARE_BUFFERS.offer(records.clear());
            writePermit.release();
        }
    }

    private static ByteBuffer takeBuffer() {
        ByteBuffer spare = SPARE_BUFFERS.poll();
        // Twice the largest record, so that the messages of a handshake step share one write.
        return spare != null ? spare : ByteBuffer.allocate(2 * (RECORD_PLAINTEXT_BYTES + 2048));
    }

    private void flush(ByteBuffer records) {
        if (records.position() > 0) {
            socketWriter.writeNow(BufferData.create(records.array(), records.arrayOffset(), records.position()));
            records.clear();
        }
    }
}
