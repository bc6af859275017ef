package io.kvcluster.node.rpc.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.rpc.RpcFixture;
import io.kvcluster.node.seams.memory.TestMemory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Replays the exact bytes that third-party clients send: curl, proxies, libraries in other languages and browsers. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OtherClientsTest {
    private RpcFixture node;

    @BeforeAll
    void start() throws Exception {
        node = new RpcFixture(RpcFixture.LONG_TIMEOUT_LIMITS);
    }

    @AfterAll
    void stop() throws Exception {
        node.close();
    }

    @AfterEach
    void reset() {
        node.reset();
    }

    // --- body framing

    @ParameterizedTest
    @ValueSource(strings = {"chunked", "Chunked", "CHUNKED"})
    void theChunkedCodingNameIsCaseInsensitive(String coding) throws Exception {
        put("Content-Type: application/octet-stream\r\nTransfer-Encoding: " + coding, "5\r\nvalue\r\n0\r\n\r\n");
        assertThat(stored()).isEqualTo("value");
    }

    @Test
    void extensionsOfChunksAndTrailersAreIgnored() throws Exception {
        put(
                "Content-Type: application/octet-stream\r\nTransfer-Encoding: chunked",
                "3;name=value\r\nval\r\n2 ; x\r\nue\r\n0;last\r\nX-Checksum: 5\r\nX-More: 1\r\n\r\n");
        assertThat(stored()).isEqualTo("value");
    }

    @Test
    void oneLargeChunkIsReadWhole() throws Exception {
        byte[] value = new byte[1_000_000];
        new Random(1).nextBytes(value);
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        body.writeBytes("F4240\r\n".getBytes(UTF_8));
        body.writeBytes(value);
        body.writeBytes("\r\n0\r\n\r\n".getBytes(UTF_8));
        put("Content-Type: application/octet-stream\r\nTransfer-Encoding: chunked", body.toByteArray());
        assertThat(node.store.values.get(Key.of("k"))).isEqualTo(value);
    }

    @Test
    void manySmallChunkedBodiesAreAcceptedConcurrently() throws Exception {
        try (RpcFixture small =
                new RpcFixture(RpcFixture.limits(64, TestMemory.ofHeap(96L << 20), Duration.ofSeconds(60)))) {
            List<RawHttp> clients = new ArrayList<>();
            for (int i = 0; i < 40; i++) {
                RawHttp client = new RawHttp(small.http.port());
                clients.add(client);
                client.send(
                        "PUT /kv/" + i
                                + " HTTP/1.1\r\nContent-Type: application/octet-stream\r\nTransfer-Encoding: chunked",
                        "5\r\nvalue\r\n".getBytes(UTF_8));
            }
            await().atMost(Duration.ofSeconds(30)).until(() -> small.http.inFlightRequests() == 40);
            for (RawHttp client : clients) {
                client.sendBytes("0\r\n\r\n".getBytes(UTF_8));
                assertThat(client.response().status()).isEqualTo(200);
                client.close();
            }
            assertThat(small.store.values).hasSize(40);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"100-continue", "100-Continue"})
    void expectContinueGetsAnInterimResponse(String expected) throws Exception {
        try (RawHttp http = new RawHttp(node.http.port())) {
            http.send(
                    "PUT /kv/k HTTP/1.1\r\nContent-Type: text/plain\r\nContent-Length: 5\r\nExpect: " + expected,
                    new byte[0]);
            assertThat(http.response(true).status()).isEqualTo(100);
            http.sendBytes("value".getBytes(UTF_8));
            assertThat(http.response().status()).isEqualTo(200);
            assertThat(stored()).isEqualTo("value");
        }
    }

    // --- body interpretation

    @ParameterizedTest
    @ValueSource(strings = {"text/plain", "Text/Plain; Charset=UTF-8", "text/csv", "image/png", "application/xml"})
    void textAndFilesAreStoredAsTheyAre(String type) throws Exception {
        String header = "Content-Type: " + type;
        for (String value : List.of("value1", "a=b&c", "\u00e9\n", " 5 ", "{\"a\":1}", "{\"value\":\"42\"}")) {
            putWithLength(header, value.getBytes(UTF_8));
            assertThat(stored()).isEqualTo(value);
        }
        byte[] photo = {(byte) 0x89, 'P', 'N', 'G', 0, (byte) 0xFF};
        putWithLength(header, photo);
        assertThat(node.store.values.get(Key.of("k"))).isEqualTo(photo);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "application/json", "application/x-www-form-urlencoded"})
    void jsonFormsAndUntypedBodiesMustBeTheJsonObject(String type) throws Exception {
        String header = type.isEmpty() ? "X-None: 1" : "Content-Type: " + type;
        putWithLength(header, "{\"value\":\"aGk=\",\"encoding\":\"base64\"}".getBytes(UTF_8));
        RawHttp.Response raw = RawHttp.request(
                node.http.port(), "PUT /kv/k HTTP/1.1\r\nContent-Length: 3\r\n" + header, "raw".getBytes(UTF_8));
        assertThat(raw.status()).isEqualTo(400);
        assertThat(stored()).isEqualTo("hi");
    }

    @Test
    void byteOrderMarksAndDeclaredCharsetsAreHonoured() throws Exception {
        String json = "{\"value\":\"\u00e9t\u00e9\"}";
        putWithLength("Content-Type: application/json", ("\ufeff" + json).getBytes(UTF_8));
        assertThat(stored()).isEqualTo("\u00e9t\u00e9");
        putWithLength("Content-Type: application/json; charset=\"ISO-8859-1\"", json.getBytes(ISO_8859_1));
        assertThat(stored()).isEqualTo("\u00e9t\u00e9");
        putWithLength("X-None: 1", json.getBytes(UTF_16));
        assertThat(stored()).as("UTF-16 with a byte order mark").isEqualTo("\u00e9t\u00e9");
    }

    // --- request lines and headers

    @ParameterizedTest
    @CsvSource({
        "http://localhost:8080/kv/k?consistency=one, /kv/k",
        "HTTP://node/kv/k, /kv/k",
        "https://node.example/kv/http:%2F%2Fx, /kv/http://x",
        "http://node, /",
        "http://node?x=1, /?x=1"
    })
    void absoluteTargetsAreServed(String target, String same) throws Exception {
        RawHttp.Response answer = request("GET " + target + " HTTP/1.1");
        assertThat(answer.status())
                .isEqualTo(request("GET " + same + " HTTP/1.1").status());
        assertThat(answer.text()).doesNotContain("UNKNOWN_PATH");
    }

    @Test
    void aKeyMayLookLikeAUrl() throws Exception {
        RawHttp.request(
                node.http.port(),
                "PUT /kv/http://x/y HTTP/1.1\r\nContent-Type: text/plain\r\nContent-Length: 1",
                new byte[] {'v'});
        assertThat(node.store.values).containsKey(Key.of("http://x/y"));
    }

    @Test
    void httpOneZeroIsServedWithoutHostAndTheConnectionEnds() throws Exception {
        try (RawHttp http = new RawHttp(node.http.port())) {
            http.sendBytes(
                    "PUT /kv/k HTTP/1.0\r\nContent-Type: text/plain\r\nContent-Length: 5\r\n\r\nvalue".getBytes(UTF_8));
            RawHttp.Response answer = http.response();
            assertThat(answer.status()).as(answer.text()).isEqualTo(200);
            assertThat(http.isClosed()).isTrue();
        }
        try (RawHttp probe = new RawHttp(node.http.port())) {
            probe.sendBytes("GET /health/ready HTTP/1.0\r\n\r\n".getBytes(UTF_8));
            assertThat(probe.response().status()).isEqualTo(200);
        }
        assertThat(stored()).isEqualTo("value");
    }

    /** {@code nc -N} closes its output after the request. The response is larger than the socket buffers. */
    @Test
    void aClientThatClosedItsOutputReceivesALargeResponse() throws Exception {
        node.store.values.put(Key.of("k"), new byte[1 << 20]);
        Socket socket = new Socket();
        socket.setReceiveBufferSize(4_096);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), node.http.port()));
        try (RawHttp http = new RawHttp(socket)) {
            for (int i = 0; i < 4; i++) {
                http.send("GET /kv/k HTTP/1.1\r\nAccept: application/octet-stream", new byte[0]);
            }
            http.finishSending();
            for (int i = 0; i < 4; i++) {
                assertThat(http.response().body()).hasSize(1 << 20);
            }
            assertThat(http.isClosed()).isTrue();
        }
    }

    @Test
    void pipelinedRequestsAreServedInOrder() throws Exception {
        StringBuilder requests = new StringBuilder();
        for (int i = 1_000; i < 2_000; i++) {
            // Every tenth write is chunked, and so runs on a virtual thread instead of the event loop.
            requests.append("PUT /kv/k HTTP/1.1\r\nHost: localhost\r\nContent-Type: text/plain\r\n")
                    .append(
                            i % 10 == 0
                                    ? "Transfer-Encoding: chunked\r\n\r\n4\r\n" + i + "\r\n0\r\n\r\n"
                                    : "Content-Length: 4\r\n\r\n" + i)
                    .append("GET /kv/k HTTP/1.1\r\nHost: localhost\r\nAccept: application/octet-stream\r\n\r\n");
        }
        try (RawHttp http = new RawHttp(node.http.port())) {
            http.sendBytes(requests.toString().getBytes(UTF_8));
            for (int i = 1_000; i < 2_000; i++) {
                assertThat(http.response().status()).isEqualTo(200);
                assertThat(http.response().text()).isEqualTo(Integer.toString(i));
            }
        }
    }

    @Test
    void aSmallBodyMayFollowItsHeadersLater() throws Exception {
        try (RawHttp http = new RawHttp(node.http.port())) {
            http.send("PUT /kv/k HTTP/1.1\r\nContent-Type: text/plain\r\nContent-Length: 5", "va".getBytes(UTF_8));
            await().until(() -> node.http.inFlightRequests() == 1);
            http.sendBytes("lue".getBytes(UTF_8));
            assertThat(http.response().status()).isEqualTo(200);
            http.send("GET /kv/k HTTP/1.1\r\nAccept: application/octet-stream", new byte[0]);
            assertThat(http.response().text()).isEqualTo("value");
        }
    }

    @Test
    void connectionCloseIsHonoured() throws Exception {
        try (RawHttp http = new RawHttp(node.http.port())) {
            http.send("GET /kv/k HTTP/1.1\r\nConnection: Close", new byte[0]);
            assertThat(http.response().status()).isEqualTo(404);
            assertThat(http.isClosed()).isTrue();
        }
    }

    @Test
    void aRangeHeaderIsIgnored() throws Exception {
        node.store.values.put(Key.of("k"), "value".getBytes(UTF_8));
        RawHttp.Response answer = request(
                "GET /kv/k HTTP/1.1\r\nRange: bytes=1-2\r\nAccept: Application/Octet-Stream\r\nIf-None-Match: \"x\"");
        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.text()).isEqualTo("value");
    }

    @Test
    void optionsAsteriskListsTheAllowedMethods() throws Exception {
        RawHttp.Response answer = request("OPTIONS * HTTP/1.1");
        assertThat(answer.status()).isEqualTo(204);
        assertThat(answer.header("Allow")).contains("PUT").contains("HEAD").contains("OPTIONS");
    }

    // --- browser origins

    @ParameterizedTest
    @ValueSource(strings = {"http://localhost", "https://LOCALHOST", "https://shop.example"})
    void sameOriginAndAllowedOriginsAreServed(String origin) throws Exception {
        assertThat(request("GET /nodes HTTP/1.1\r\nOrigin: " + origin).status()).isEqualTo(200);
    }

    private void put(String headers, String body) throws IOException {
        put(headers, body.getBytes(UTF_8));
    }

    private void put(String headers, byte[] body) throws IOException {
        RawHttp.Response answer = RawHttp.request(node.http.port(), "PUT /kv/k HTTP/1.1\r\n" + headers, body);
        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
    }

    private void putWithLength(String header, byte[] body) throws IOException {
        put(header + "\r\nContent-Length: " + body.length, body);
    }

    private RawHttp.Response request(String head) throws IOException {
        return RawHttp.request(node.http.port(), head);
    }

    private String stored() {
        return new String(node.store.values.get(Key.of("k")), UTF_8);
    }
}
