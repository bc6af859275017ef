package io.kvcluster.client.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.client.FakeAccess;
import io.kvcluster.client.FakeCluster;
import io.kvcluster.client.FakeNode;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Every command explains the common failures in its own words, without the text of a library. */
@Tag("slow")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PlainErrorsTest {
    private static final Pattern LIBRARY_TEXT =
            Pattern.compile("(?i)exception|netty|\\bio\\.grpc|javax?\\.|jackson|http2|hex dump"
                    + "|CallOptions|deadline.exceeded|finishConnect|error\\(-|PKIX|\\bssl|ALPN|at index|Source:|\\bnull\\b"
                    + "|is not an? (int|long|double)|(?-i:UNAVAILABLE|INTERNAL|Unable to|Failed to)");

    /** With this timeout, a command that retries fails the test. */
    private static final String AT_ONCE = " --timeout=1h";

    private static final String BRIEFLY = " --timeout=500ms";
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    /** A label of 64 characters is invalid in DNS, so the resolver sends no query. */
    private static final String UNKNOWN_HOST = "x".repeat(64) + ".invalid";

    @TempDir
    private Path directory;

    @BeforeEach
    void writeInputs() throws IOException {
        Files.writeString(directory.resolve("batch"), "{\"op\":\"get\",\"key\":\"k\"}\n");
        Files.writeString(directory.resolve("in.jsonl"), "{\"key\":\"k\",\"value\":\"v\"}\n");
        Files.writeString(directory.resolve("txn"), "{\"operations\":[{\"type\":\"GET\",\"key\":\"k\"}]}");
    }

    @Test
    void noCluster() throws IOException {
        try (Socket closed = closedPort()) {
            String address = "127.0.0.1:" + closed.getLocalPort();
            everyCommand("-s " + address + BRIEFLY, "cannot reach " + address, "kv local up", "--server");
            assertPlain("get k --timeout=1s -s " + address, "the connection was refused");
            assertPlain("plan --replicas=5 --operator " + address, "the connection was refused", "--operator");
            assertPlain("import --dry-run redis://" + address, "the connection was refused");
        }
    }

    @Test
    void unknownHost() {
        everyCommand("-s " + UNKNOWN_HOST + BRIEFLY, "cannot reach " + UNKNOWN_HOST, "--server");
        assertPlain("get k --timeout=1s -s " + UNKNOWN_HOST, "the host name is unknown");
    }

    @Test
    void timeout() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 100, LOOPBACK)) {
            everyCommand("-s 127.0.0.1:" + silent.getLocalPort() + BRIEFLY, "--server");
            assertPlain("get k -s 127.0.0.1:" + silent.getLocalPort() + BRIEFLY, "the connection timed out");
        }
        try (FakeCluster cluster = FakeCluster.onLoopback(1)) {
            cluster.node(0).always(new FakeNode.Behaviour.Hang(false));
            assertPlain("put k v --timeout=1s -s " + cluster.seed(0), "timed out");
        }
    }

    @Test
    void portOfAnotherProtocol() throws IOException {
        try (ServerSocket http = replying("HTTP/1.1 400 Bad Request\r\nContent-Length: 0\r\n\r\n");
                ServerSocket redis = replying("-ERR unknown command 'PRI'\r\n")) {
            everyCommand("-s 127.0.0.1:" + http.getLocalPort() + AT_ONCE, "is an HTTP port", "gRPC port", "50051");
            everyCommand("-s 127.0.0.1:" + redis.getLocalPort() + AT_ONCE, "is a Redis port", "gRPC port", "50051");
            assertPlain(
                    "import --dry-run redis://127.0.0.1:" + http.getLocalPort(), "does not speak the Redis protocol");
        }
    }

    @Test
    void tlsMismatch() throws IOException {
        String stranger = " --credentials " + FakeAccess.write(directory.resolve("c"), new FakeAccess().newUser());
        try (FakeCluster tls = FakeCluster.protectedBy(new FakeAccess(), 1);
                FakeCluster plaintext = FakeCluster.protectedBy(new FakeAccess().rejectingPlaintext(), 1)) {
            everyCommand("-s " + tls.seed(0) + stranger + AT_ONCE, "is not trusted", "ca.crt");
            everyCommand("-s " + plaintext.seed(0) + stranger + AT_ONCE, "does not use TLS", "without credentials");
            everyCommand("-s " + plaintext.seed(0) + AT_ONCE, "TLS_REQUIRED", "Set --credentials");
            assertPlain("import --dry-run rediss://" + tls.seed(0), "certificate is not trusted");
        }
    }

    @Test
    void malformedFiles() throws IOException {
        Path file = Files.writeString(directory.resolve("bad.jsonl"), "{\"key\": nope}\n{}\n");
        for (String command : List.of("import", "batch", "txn")) {
            assertPlain(command + " -s " + UNKNOWN_HOST + " " + file, "line 1");
        }
    }

    @Test
    void usageErrors() {
        assertPlain("increment visits 5", "unexpected argument '5'", "--by 5");
        assertPlain("get a --nope", "unknown option '--nope'");
        assertPlain("token nope", "unknown command 'nope'");
        assertPlain("get", "KEY is missing");
        assertPlain("get a --timeout", "--timeout needs a value");
        assertPlain("get a --timeout=1s --timeout=2s", "--timeout may be given only once");
        assertPlain("keys --limit=x", "--limit is 'x', but must be a whole number");
        assertPlain("get a -o xml", "--output is 'xml', but must be one of table, json, yaml");
        assertPlain("get a --forward=x", "--forward is 'x'");
        assertPlain("get a -s http://x:1", "--server: ", "omit the scheme");
    }

    /** Runs the commands concurrently, because some wait for their timeout. */
    private void everyCommand(String options, String... expected) {
        Stream.of(
                        "get k",
                        "get --prefix k",
                        "put k v",
                        "put k v --if-absent",
                        "delete k",
                        "delete --prefix k",
                        "increment k",
                        "expire k --ttl=1h",
                        "keys",
                        "watch k",
                        "undo k",
                        "txn " + directory.resolve("txn"),
                        "batch " + directory.resolve("batch"),
                        "import --give-up-after=1ms " + directory.resolve("in.jsonl"),
                        "export " + directory.resolve("export" + options.hashCode()),
                        "verify --equal",
                        "status",
                        "ring",
                        "nodes",
                        "mapping k",
                        "repair",
                        "bench")
                .map(command -> CompletableFuture.runAsync(
                        () -> assertPlain(command + " " + options, expected), task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private static void assertPlain(String command, String... expected) {
        Kv kv = Kv.run(command.split(" "));
        assertThat(kv.code()).as(command).isNotZero();
        assertThat(kv.out() + kv.err())
                .as(command)
                .contains(expected)
                .doesNotContain("is temporary")
                .doesNotContainPattern(LIBRARY_TEXT);
    }

    /** A socket that is bound but does not listen refuses connections. */
    private static Socket closedPort() throws IOException {
        Socket closed = new Socket();
        closed.bind(new InetSocketAddress(LOOPBACK, 0));
        return closed;
    }

    private static ServerSocket replying(String reply) throws IOException {
        ServerSocket server = new ServerSocket(0, 100, LOOPBACK);
        Thread.startVirtualThread(() -> {
            try {
                while (true) {
                    Socket client = server.accept();
                    Thread.startVirtualThread(() -> reply(client, reply));
                }
            } catch (IOException _) {
                // The test has closed the server.
            }
        });
        return server;
    }

    private static void reply(Socket client, String reply) {
        try (client) {
            client.getOutputStream().write(reply.getBytes(US_ASCII));
            client.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (IOException _) {
            // The client has left.
        }
    }
}
