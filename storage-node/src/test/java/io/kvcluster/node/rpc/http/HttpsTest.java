package io.kvcluster.node.rpc.http;

import static io.kvcluster.node.rpc.http.SecureHttpFixture.CA;
import static io.kvcluster.node.rpc.http.SecureHttpFixture.CLIENT_CA;
import static io.kvcluster.node.rpc.http.SecureHttpFixture.FREE_PORT;
import static io.kvcluster.node.rpc.http.SecureHttpFixture.TLS;
import static io.kvcluster.node.rpc.http.SecureHttpFixture.client;
import static io.kvcluster.node.rpc.http.SecureHttpFixture.exchange;
import static io.kvcluster.node.rpc.http.SecureHttpFixture.socket;
import static io.kvcluster.node.rpc.http.SecureHttpFixture.volume;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.rpc.ListenAddresses;
import io.kvcluster.node.rpc.RpcFixture;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.rpc.ScriptedWatcher;
import io.kvcluster.node.rpc.TlsAcceptor;
import io.kvcluster.node.seams.memory.MemoryBudget;
import io.kvcluster.node.security.TestVolumes;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.PeerTlsStage;
import io.kvcluster.security.KeyedCertificate;
import io.kvcluster.security.SecurityVolume;
import io.kvcluster.security.TlsNames;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HttpsTest {
    private static final byte[] NOTHING = new byte[0];
    private static final ListenAddresses ONE_PORT = ListenAddresses.of(FREE_PORT);

    @TempDir
    Path directory;

    private SecureHttpFixture node;

    @AfterEach
    void stop() throws InterruptedException {
        node.close();
    }

    private void start() throws IOException {
        start(ONE_PORT, RpcFixture.LONG_TIMEOUT_LIMITS, new TlsAcceptor());
    }

    private void start(ListenAddresses https, RpcLimits limits, TlsAcceptor tls) throws IOException {
        node = new SecureHttpFixture(directory, volume(ClientAuthMode.PERMISSIVE), https, limits, tls);
    }

    @Test
    void thePortFollowsClientAuth() throws IOException {
        start();
        int port = node.httpsPort();
        try (RawHttp open = node.connect(TLS)) {
            node.security.adopt(volume(ClientAuthMode.REQUIRED));
            assertThat(exchange(open, "GET /health", "", "").status()).isEqualTo(200);

            node.security.adopt(volume(ClientAuthMode.DISABLED));
            assertThat(open.isClosed()).isTrue();
        }
        assertThatThrownBy(() -> new RawHttp(port)).isInstanceOf(ConnectException.class);

        node.security.adopt(volume(ClientAuthMode.PERMISSIVE));
        assertThat(node.request(TLS, "GET /health", "", "").status()).isEqualTo(200);
    }

    @Test
    void anOccupiedPortIsRetriedAndBlocksNeitherTheStartNorAReload() throws IOException {
        int port;
        try (ServerSocket sidecar = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = sidecar.getLocalPort();
            start(
                    new ListenAddresses((InetSocketAddress) sidecar.getLocalSocketAddress(), Optional.of(FREE_PORT)),
                    RpcFixture.LONG_TIMEOUT_LIMITS,
                    new TlsAcceptor());
            node.security.adopt(volume(ClientAuthMode.REQUIRED));

            assertThat(node.http.httpsPorts()).hasSize(1).doesNotContain(port);
            assertThat(node.request(null, "GET /nodes", "", "").status()).isEqualTo(403);
        }
        await().until(() -> node.httpsPort() == port);
        assertThat(node.request(TLS, "GET /health", "", "").status()).isEqualTo(200);
    }

    @Test
    void theLeaderPortForwardsWritesAndChecksCallers() throws IOException {
        start(
                new ListenAddresses(FREE_PORT, Optional.of(FREE_PORT)),
                RpcFixture.LONG_TIMEOUT_LIMITS,
                new TlsAcceptor());
        node.store.overrideOutcome(command -> command.request().forwardToLeader()
                ? null
                : Outcome.NotApplied.notLeader("demo-0", new Outcome.Leader("demo-1", "10.0.0.7")));

        assertThat(node.request(TLS, "DELETE /kv/a", "", "").header("X-KV-Leader"))
                .isEqualTo("10.0.0.7");
        try (RawHttp leader = new RawHttp(socket(TLS, node.http.httpsPorts().get(1)))) {
            assertThat(exchange(leader, "DELETE /kv/a", "", "").status()).isEqualTo(200);
            node.security.adopt(volume(ClientAuthMode.REQUIRED));
            assertThat(exchange(leader, "DELETE /kv/a", "", "").status()).isEqualTo(401);
        }
    }

    @Test
    void eachNewConnectionGetsTheCurrentCertificateForItsServerName() throws IOException {
        start();
        assertThat(serverCertificate("kv.example.com"))
                .isEqualTo(node.security.current().orElseThrow().node().certificate());
        SecurityVolume renewed = volume(ClientAuthMode.PERMISSIVE);
        KeyedCertificate own = TestVolumes.issue(CA, "own", "kv.example.com");

        node.security.adopt(new SecurityVolume(
                renewed.settings(), renewed.node(), renewed.trust(), Optional.of(own), List.of(), Optional.empty()));

        assertThat(serverCertificate("kv.example.com")).isEqualTo(own.certificate());
        assertThat(serverCertificate(TlsNames.NODE)).isEqualTo(renewed.node().certificate());
    }

    private Certificate serverCertificate(String name) throws IOException {
        try (SSLSocket socket = socket(client(null, CA), node.httpsPort())) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setServerNames(List.of(new SNIHostName(name)));
            socket.setSSLParameters(parameters);
            return socket.getSession().getPeerCertificates()[0];
        }
    }

    @Test
    void aClientCertificateIsRequestedOnlyWithClientCas() throws IOException {
        start();
        SSLContext edge = client(TestVolumes.issue(CLIENT_CA, "edge"), CA);
        try (SSLSocket socket = socket(edge, node.httpsPort())) {
            socket.startHandshake();
            assertThat(socket.getSession().getLocalCertificates()).isNotNull();
        }
        node.security.adopt(TestVolumes.volume(CA, PeerTlsStage.STRICT, ClientAuthMode.PERMISSIVE));
        try (SSLSocket socket = socket(edge, node.httpsPort())) {
            socket.startHandshake();
            assertThat(socket.getSession().getLocalCertificates()).isNull();
        }
    }

    @Test
    void plaintextOnTheHttpsPortGetsAProblemThatNamesTheFix() throws IOException {
        start();
        try (RawHttp http = new RawHttp(node.httpsPort())) {
            RawHttp.Response response = exchange(http, "PUT /kv/a", "", "{\"value\":\"v\"}");

            assertThat(response.status()).isEqualTo(403);
            assertThat(response.json().get("reason").textValue()).isEqualTo("TLS_REQUIRED");
            assertThat(response.json().get("detail").textValue()).contains("port " + node.httpsPort(), "https://");
            assertThat(http.isClosed()).isTrue();
        }
        assertThat(node.store.receivedCommands).isEmpty();
    }

    @Test
    void tlsOnThePlaintextPortFailsAtTheFirstByte() throws IOException {
        start();
        try (RawHttp http = node.connect(null)) {
            http.sendBytes(new byte[] {0x16});
            assertThat(http.response().status()).isEqualTo(400);
        }
        try (SSLSocket socket = socket(TLS, node.http.port())) {
            assertThatThrownBy(socket::startHandshake).isInstanceOf(SSLException.class);
        }
    }

    @Test
    void anIncompleteHandshakeIsClosed() throws IOException {
        Semaphore permits = new Semaphore(1);
        start(ONE_PORT, RpcFixture.LONG_TIMEOUT_LIMITS, new TlsAcceptor(permits, Duration.ofMillis(200)));
        for (byte[] sent : List.of(NOTHING, new byte[] {0x16, 3, 1, 1, 0, 1}, "GET /".getBytes(UTF_8))) {
            try (RawHttp http = new RawHttp(node.httpsPort())) {
                http.sendBytes(sent);
                assertThat(http.isClosed()).isTrue();
            }
        }
        assertThat(permits.availablePermits()).isEqualTo(1);
    }

    @Test
    void aHandshakeHoldsNoCpuPermitWhileItWaitsForTheClient() throws IOException {
        Semaphore permits = new Semaphore(1);
        start(ONE_PORT, RpcFixture.LONG_TIMEOUT_LIMITS, new TlsAcceptor(permits, Duration.ofMinutes(1)));
        SSLEngine client = TLS.createSSLEngine();
        client.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
        client.wrap(ByteBuffer.wrap(NOTHING), hello);
        try (Socket stalled = new Socket(InetAddress.getLoopbackAddress(), node.httpsPort())) {
            stalled.setSoTimeout(10_000);
            stalled.getOutputStream().write(hello.array(), 0, hello.position());
            assertThat(stalled.getInputStream().read())
                    .as("the first byte of the ServerHello")
                    .isEqualTo(0x16);

            await().untilAsserted(() -> assertThat(permits.availablePermits()).isEqualTo(1));
        }
    }

    @Test
    void aHandshakeWaitsForACpuPermitWhileOpenConnectionsAreServed() throws Exception {
        Semaphore permits = new Semaphore(1);
        start(ONE_PORT, RpcFixture.LONG_TIMEOUT_LIMITS, new TlsAcceptor(permits, Duration.ofMinutes(1)));
        try (RawHttp open = node.connect(TLS)) {
            assertThat(exchange(open, "GET /health", "", "").status()).isEqualTo(200);
            permits.acquire();
            FutureTask<RawHttp.Response> waiting = new FutureTask<>(() -> node.request(TLS, "GET /health", "", ""));
            Thread.startVirtualThread(waiting);
            await().until(permits::hasQueuedThreads);

            assertThat(exchange(open, "GET /health", "", "").status()).isEqualTo(200);
            permits.release();
            assertThat(waiting.get().status()).isEqualTo(200);
        }
    }

    @Test
    void aMalformedHandshakeGetsAnAlert() throws IOException {
        start();
        try (RawHttp http = new RawHttp(node.httpsPort())) {
            http.sendBytes(new byte[] {0x16, 3, 1, 0, 5, 1, 0, 0, 1, 0});
            assertThat(http.rest()).startsWith("\u0015");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
    void valuesOfEverySizeSurviveOnOneConnection(String protocol) throws IOException {
        start();
        SSLSocket socket = socket(TLS, node.httpsPort());
        socket.setEnabledProtocols(new String[] {protocol});
        try (RawHttp http = new RawHttp(socket)) {
            for (int size : new int[] {1, 8_192, 16_384, 16_385, Limits.VALUE_BYTES}) {
                byte[] value = new byte[size];
                new Random(size).nextBytes(value);
                http.send(
                        "PUT /kv/a HTTP/1.1\r\nContent-Type: application/octet-stream\r\nContent-Length: " + size,
                        value);
                assertThat(http.response().status()).isEqualTo(200);
                assertThat(exchange(http, "GET /kv/a", "\r\nAccept: application/octet-stream", "")
                                .body())
                        .isEqualTo(value);
            }
        }
    }

    @Test
    void aSmallResponseIsOneRecord() throws IOException {
        start();
        node.put("a", "v".repeat(4_000));
        try (Socket tcp = new Socket(InetAddress.getLoopbackAddress(), node.httpsPort());
                RawHttp http =
                        new RawHttp(TLS.getSocketFactory().createSocket(tcp, "localhost", node.httpsPort(), false))) {
            RawHttp.Response first = exchange(http, "GET /kv/a", "", "");
            http.send("GET /kv/a HTTP/1.1", NOTHING);

            DataInputStream records = new DataInputStream(tcp.getInputStream());
            records.skipNBytes(3);
            assertThat(records.readUnsignedShort()).isGreaterThan(first.body().length + "HTTP/1.1 200 OK".length());
        }
    }

    @Test
    void aKeyUpdateWorksAndRenegotiationClosesTheConnection() throws IOException {
        start();
        SSLSocket current = socket(TLS, node.httpsPort());
        try (RawHttp http = new RawHttp(current)) {
            assertThat(exchange(http, "GET /health", "", "").status()).isEqualTo(200);
            current.startHandshake();
            assertThat(exchange(http, "GET /health", "", "").status()).isEqualTo(200);
        }
        SSLSocket old = socket(TLS, node.httpsPort());
        old.setEnabledProtocols(new String[] {"TLSv1.2"});
        try (RawHttp http = new RawHttp(old)) {
            assertThat(exchange(http, "GET /health", "", "").status()).isEqualTo(200);
            assertThatThrownBy(() -> {
                        old.startHandshake();
                        exchange(http, "GET /health", "", "");
                    })
                    .isInstanceOf(IOException.class)
                    .isNotInstanceOf(SocketTimeoutException.class);
        }
    }

    @Test
    void http10GetsAnUnchunkedStreamThatEndsWithTheConnection() throws IOException {
        start();
        node.acceptShortWatches();
        try (RawHttp http = node.connect(TLS)) {
            http.sendBytes("GET /watch?key=a HTTP/1.0\r\n\r\n".getBytes(UTF_8));
            assertThat(http.rest())
                    .startsWith("HTTP/1.1 200")
                    .contains("event: synced")
                    .doesNotContain("chunked")
                    .endsWith("}\n\n");
        }
    }

    @Test
    void aWatchStreamsEventsAndEndsWhenItsClientDisconnects() throws Exception {
        start();
        node.watcher.acceptWatches();
        ScriptedWatcher.Opened watch;
        try (RawHttp http = node.connect(TLS)) {
            http.send("GET /watch?key=a HTTP/1.1", NOTHING);
            http.skipToLine("event: synced");
            watch = node.watcher.next();
            watch.sink.accept(ScriptedWatcher.put("a", "v".repeat(100).getBytes(UTF_8)));
            assertThat(http.skipToLine("data: {\"key\"")).contains("v".repeat(100));
        }
        watch.awaitCancel();
    }

    @Test
    @Tag("tier2")
    void aStalledClientIsDisconnectedUnderMemoryPressure() throws IOException {
        // One response takes more than half of the budget.
        start(
                ONE_PORT,
                RpcFixture.limits(64, new MemoryBudget(96L << 20, 6L << 20, RpcFixture.CLOCK), Duration.ofSeconds(10)),
                new TlsAcceptor());
        node.put("a", "v".repeat(Limits.VALUE_BYTES));
        byte[] read =
                "GET /kv/a HTTP/1.1\r\nHost: localhost\r\nAccept: application/octet-stream\r\n\r\n".getBytes(UTF_8);
        try (RawHttp stalled = node.connect(TLS)) {
            for (int i = 0; i < 100; i++) {
                stalled.sendBytes(read);
            }

            await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                assertThat(node.request(null, "GET /health", "", "").status()).isEqualTo(200);
                assertThatThrownBy(() -> stalled.sendBytes(read)).isInstanceOf(IOException.class);
            });
        }
    }
}
