package io.kvcluster.e2e.backup;

import com.google.protobuf.ByteString;
import io.kvcluster.e2e.testbed.TcpProxy;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/** A TCP proxy between the nodes and an S3 server on loopback. It injects outages and stalls. */
final class Gateway implements AutoCloseable {

    private static final Pattern SESSION_TOKEN = Pattern.compile("(?i)\r\nx-amz-security-token: (\\S+)\r\n");

    private final TcpProxy proxy;
    private final AtomicLong responseBudget = new AtomicLong(Long.MAX_VALUE);
    private final Set<String> sessionTokens = ConcurrentHashMap.newKeySet();

    Gateway(String host, int serverPort) {
        this.proxy =
                new TcpProxy(host, serverPort, () -> new TcpProxy.Taps(this::forwardRequest, this::forwardResponse));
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

    private void forwardRequest(ByteString bytes, OutputStream to) throws IOException {
        if (bytes.startsWith(ByteString.copyFromUtf8("GET "))) {
            SESSION_TOKEN.matcher(bytes.toStringUtf8()).results().forEach(header -> sessionTokens.add(header.group(1)));
        }
        if (!isStalled()) {
            bytes.writeTo(to);
        }
    }

    @Override
    public void close() {
        proxy.close();
    }
}
