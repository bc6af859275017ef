package io.kvcluster.e2e.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.kvcluster.e2e.testbed.TcpProxy;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/** A TCP proxy between the nodes and an S3 server on loopback. It injects outages, stalls, latency and throttling. */
final class Gateway implements AutoCloseable {

    private static final Executor AFTER_LATENCY = CompletableFuture.delayedExecutor(30, TimeUnit.MILLISECONDS);
    private static final int READS_PER_SLOW_DOWN = 100;
    private static final String SLOW_DOWN = "<Error><Code>SlowDown</Code></Error>";

    private static final Pattern SESSION_TOKEN = Pattern.compile("(?i)\r\nx-amz-security-token: (\\S+)\r\n");

    private final TcpProxy proxy;
    private final AtomicLong responseBudget = new AtomicLong(Long.MAX_VALUE);
    private final AtomicLong reads = new AtomicLong();
    private final Set<String> sessionTokens = ConcurrentHashMap.newKeySet();

    private volatile boolean distant;

    Gateway(String host, int serverPort) {
        this.proxy = new TcpProxy(
                host,
                serverPort,
                node -> new TcpProxy.Taps((bytes, to) -> forwardRequest(node, bytes, to), this::forwardResponse));
    }

    int port() {
        return proxy.address().port();
    }

    /** Closes all current and new connections until {@link #open}. */
    void refuse() {
        proxy.cut(TcpProxy.Outage.RESET);
    }

    /** Discards all traffic once the server has sent this many further bytes, until {@link #open}. */
    void stallAfter(long bytes) {
        responseBudget.set(bytes);
    }

    /** Delays every further GET request by 30 ms, and responds to 1% of them with 503. */
    void imitateDistantServer() {
        distant = true;
    }

    /** Returns the number of GET requests, including listings, since {@link #imitateDistantServer}. */
    long reads() {
        return reads.get();
    }

    /** Returns the session tokens that the requests have carried. */
    Set<String> sessionTokens() {
        return Set.copyOf(sessionTokens);
    }

    boolean isStalled() {
        return responseBudget.get() < 0;
    }

    /** Ends a fault. Existing connections are closed, because they may have lost data. */
    void open() {
        refuse();
        responseBudget.set(Long.MAX_VALUE);
        proxy.restore();
    }

    private void forwardResponse(ByteString bytes, OutputStream to) throws IOException {
        if (responseBudget.addAndGet(-bytes.size()) >= 0) {
            bytes.writeTo(to);
        }
    }

    private void forwardRequest(Socket node, ByteString bytes, OutputStream to) throws IOException {
        if (bytes.startsWith(ByteString.copyFromUtf8("GET "))) {
            SESSION_TOKEN.matcher(bytes.toStringUtf8()).results().forEach(header -> sessionTokens.add(header.group(1)));
            if (distant && delayAndThrottle(node)) {
                return;
            }
        }
        if (!isStalled()) {
            bytes.writeTo(to);
        }
    }

    /** Returns whether it has rejected the request. */
    private boolean delayAndThrottle(Socket node) throws IOException {
        if (CompletableFuture.supplyAsync(reads::incrementAndGet, AFTER_LATENCY).join() % READS_PER_SLOW_DOWN != 0) {
            return false;
        }
        node.getOutputStream()
                .write(("HTTP/1.1 503 Slow Down\r\nConnection: close\r\nContent-Length: " + SLOW_DOWN.length()
                                + "\r\n\r\n" + SLOW_DOWN)
                        .getBytes(UTF_8));
        return true;
    }

    @Override
    public void close() {
        proxy.close();
    }
}
