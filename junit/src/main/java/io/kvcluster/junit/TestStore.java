package io.kvcluster.junit;

import io.kvcluster.client.Address;
import io.kvcluster.client.Kv;
import io.kvcluster.client.KvClientConfig;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A standalone node for the tests of this JVM. It serves anonymous clients on free ports of the loopback interface, and
 * exits together with the JVM. Thread-safe.
 *
 * <p>The node is a child process, which needs Java 25 or newer. If the tests run on an older version, set the system
 * property {@code kvcluster.java.home} to such an installation.
 */
public final class TestStore {
    private static final int CLEAR_TIMEOUT_MILLIS = 120_000;

    /** Guarded by the class. */
    private static @Nullable TestStore shared;

    private final NodeProcess node;

    private TestStore(NodeProcess node) {
        this.node = node;
    }

    /**
     * Returns the store, and starts it at the first call. Its addresses never change, so a cached Spring context keeps
     * working.
     *
     * @throws IllegalStateException if the node does not start
     */
    public static synchronized TestStore shared() {
        if (shared == null) {
            shared = new TestStore(NodeProcess.start());
        }
        return shared;
    }

    /** Returns the gRPC address, as the value of {@code KV_SERVER}. */
    public String server() {
        return NodeProcess.HOST + ":" + node.ports().grpc();
    }

    /**
     * Returns the variables that make {@link KvClientConfig#fromEnvironment} use this store. The empty ones hide any
     * credentials of the developer's shell.
     */
    public Map<String, String> variables() {
        return Map.of("KV_SERVER", server(), "KV_CREDENTIALS", "", "KV_PLAINTEXT_TOKEN", "");
    }

    /** Returns the URL of the HTTP API, without a slash at its end. */
    public String httpUrl() {
        return "http://" + NodeProcess.HOST + ":" + node.ports().http();
    }

    /** Returns the URL for a Redis client. */
    public String redisUrl() {
        return "redis://" + NodeProcess.HOST + ":" + node.ports().redis();
    }

    /** Returns a new client, which the caller must close. */
    public Kv connect() {
        return Kv.connect(
                KvClientConfig.of(new Address(NodeProcess.HOST, node.ports().grpc())));
    }

    /** Deletes the keys of all APIs, and forgets the idempotency keys. Open watches see the deletes. */
    public void clear() {
        try (Socket socket = new Socket(NodeProcess.HOST, node.ports().redis())) {
            socket.setSoTimeout(CLEAR_TIMEOUT_MILLIS);
            socket.getOutputStream().write("FLUSHALL\r\n".getBytes(StandardCharsets.UTF_8));
            String reply = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                    .readLine();
            if (!"+OK".equals(reply)) {
                throw new IOException("FLUSHALL returned " + reply);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("failed to empty the store: " + e.getMessage() + node.recentLog(), e);
        }
    }
}
