package io.kvcluster.node.rpc.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyWatcher;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.WatchEvent;
import io.kvcluster.node.rpc.RpcFixture;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.rpc.ScriptedWatcher;
import io.kvcluster.node.seams.memory.TestMemory;
import io.kvcluster.security.AllowedHosts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HttpWatchTest {
    private static final byte[] NOTHING = new byte[0];
    private static final String WATCH = "GET /watch?prefix= HTTP/1.1";
    private static final String EVENT_SOURCE = WATCH + "\r\nAccept: text/event-stream";
    private static final Outcome.NotApplied SHUTTING_DOWN =
            new Outcome.NotApplied(Reason.SHUTTING_DOWN, true, "stopping");

    private RpcFixture node;

    @BeforeEach
    void start() throws Exception {
        node = new RpcFixture(RpcFixture.limits(2, TestMemory.ofHeap(100L << 20), Duration.ofSeconds(10)));
    }

    @AfterEach
    void stop() throws Exception {
        node.close();
    }

    @Test
    void eventsHaveTheDocumentedFormat() throws Exception {
        Key binary = Key.of(new byte[] {-1});
        sendAndEnd(
                new WatchEvent.Reset("t0"),
                ScriptedWatcher.put("a", "1\n2".getBytes(StandardCharsets.UTF_8)),
                ScriptedWatcher.put(binary, new Outcome.Version(6, new byte[] {-1}, false, 1_893_456_000_000L)),
                new WatchEvent.Synced("t1"),
                new WatchEvent.Delete(Key.of(new byte[] {'a'}), 7),
                new WatchEvent.Delete(binary, 0),
                new WatchEvent.Progress("t2"));

        RawHttp.Response response = request(WATCH);

        assertThat(response.status()).isEqualTo(200);
        assertThat(response.headers())
                .containsEntry("Content-Type", "text/event-stream")
                .containsEntry("Cache-Control", "no-cache")
                .containsEntry("X-Accel-Buffering", "no")
                .doesNotContainKey("Access-Control-Allow-Origin");
        assertThat(response.text()).startsWith("""
                retry: 1000

                event: reset
                id: t0
                data: {}

                event: put
                data: {"key":"a","value":"1\\n2","version":"5","context":"AQI"}

                event: put
                data: {"key":"_w","keyEncoding":"base64url","value":"/w==","encoding":"base64","version":"6","expiresAt":"2030-01-01T00:00:00Z","context":"AQI"}

                event: synced
                id: t1
                data: {}

                event: delete
                data: {"key":"a","version":"7"}

                event: delete
                data: {"key":"_w","keyEncoding":"base64url"}

                event: progress
                id: t2
                data: {}

                event: error
                data: {"type":"urn:kvcluster:problem:shutting-down",""").endsWith("\"retryable\":true}\n\n");
    }

    @Test
    void parametersReachTheWatchAndLastEventIdTakesPrecedence() throws Exception {
        sendAndEnd(ScriptedWatcher.put(
                Key.of(new byte[] {'a'}),
                new Outcome.Version(5, new byte[] {7}, false),
                new Outcome.Version(4, new byte[] {8}, false)));

        assertThat(request("GET /watch?key=_w&keyEncoding=base64url&resume=old&values=false HTTP/1.1")
                        .text())
                .contains("\"siblings\":[{\"version\":\"5\"},{\"version\":\"4\"}]")
                .doesNotContain("\"value\"");
        KeyWatcher.Query key = node.watcher.next().query;
        assertThat(key.range().prefix()).isEqualTo(new byte[] {-1});
        assertThat(key).isEqualTo(new KeyWatcher.Query(key.range(), false, "old"));
        assertThat(key.range().isExact()).isTrue();

        request("GET /watch?prefix=a&list=true&resume=old HTTP/1.1\r\nLast-Event-ID: new");
        KeyWatcher.Query prefix = node.watcher.next().query;
        assertThat(prefix).isEqualTo(new KeyWatcher.Query(prefix.range(), true, "new"));
        assertThat(prefix.range().isExact()).isFalse();
    }

    @Test
    void invalidParametersAreNamedEvenForAnEventSource() throws Exception {
        Map<String, String> fields = Map.of(
                "",
                "key",
                "key=",
                "key",
                "key=a&prefix=a",
                "prefix",
                "key=a&list=yes",
                "list",
                "key=a&values",
                "values",
                "prefix=%ff",
                "prefix",
                "key=a&timeout=1s",
                "timeout");
        for (Map.Entry<String, String> each : fields.entrySet()) {
            RawHttp.Response response =
                    request("GET /watch?" + each.getKey() + " HTTP/1.1\r\nAccept: text/event-stream");
            assertThat(response.status()).as(each.getKey()).isEqualTo(400);
            assertThat(response.json().get("field").textValue()).isEqualTo(each.getValue());
        }
    }

    @Test
    void anInvalidTokenIsNamedAsTheClientSentIt() throws Exception {
        node.watcher.onOpen(
                sink -> sink.fail(new Outcome.NotApplied(Reason.INVALID_PARAMETER, false, "it is truncated")));

        JsonNode parameter = request("GET /watch?key=a&resume=bad HTTP/1.1").json();
        JsonNode header = request(WATCH + "\r\nLast-Event-ID: worse").json();

        assertThat(parameter.get("field").textValue()).isEqualTo("resume");
        assertThat(parameter.get("value").textValue()).isEqualTo("bad");
        assertThat(header.get("detail").textValue())
                .isEqualTo(
                        "Last-Event-ID is 'worse', but must be a token from a watch on the same key or prefix: it is truncated");
    }

    @Test
    void onlyARetryableErrorBecomesAnEventAndOnlyForAnEventSource() throws Exception {
        Map<Reason, Integer> statuses = Map.of(Reason.STARTING, 503, Reason.OVERLOADED, 503, Reason.NOT_BUILT, 501);
        for (Map.Entry<Reason, Integer> each : statuses.entrySet()) {
            node.watcher.onOpen(sink -> sink.fail(new Outcome.NotApplied(each.getKey(), true, "later")));
            assertThat(request(WATCH + "\r\nAccept: */*").status()).isEqualTo(each.getValue());
            RawHttp.Response event = request(EVENT_SOURCE);
            assertThat(event.status()).isEqualTo(200);
            assertThat(event.headers())
                    .containsEntry("Content-Type", "text/event-stream")
                    .containsEntry("Cache-Control", "no-cache");
            assertThat(event.text())
                    .startsWith("retry: 1000\n\nevent: error\ndata: {")
                    .contains(each.getKey().name());
        }
        node.watcher.onOpen(sink -> sink.fail(new Outcome.NotApplied(Reason.HISTORY_GONE, false, "gone")));
        assertThat(request(EVENT_SOURCE).status()).isEqualTo(410);
    }

    @Test
    void theWildcardLetsNoOriginReadTheStream() {
        HttpOrigins origins = new HttpOrigins(Set.of("*", "https://shop.example"), AllowedHosts.DEFAULT);

        assertThat(origins.allows("https://other.example", "node")).isTrue();
        assertThat(origins.mayRead("https://other.example")).isFalse();
        assertThat(origins.mayRead("https://Shop.example")).isTrue();
    }

    @Test
    void onlyAnAllowedOriginMayReadTheStream() throws Exception {
        String allowed = "\r\nOrigin: https://shop.example";
        String preflight = "OPTIONS /watch?prefix= HTTP/1.1\r\nAccess-Control-Request-Method: GET";
        assertThat(request(EVENT_SOURCE + allowed).header("Access-Control-Allow-Origin"))
                .as("a refusal")
                .isEqualTo("https://shop.example");
        sendAndEnd(new WatchEvent.Synced("t0"));
        assertThat(request(EVENT_SOURCE + allowed).header("Access-Control-Allow-Origin"))
                .isEqualTo("https://shop.example");
        RawHttp.Response permission = request(preflight + allowed);
        assertThat(permission.status()).isEqualTo(204);
        assertThat(permission.header("Access-Control-Allow-Origin")).isEqualTo("https://shop.example");
        assertThat(permission.header("Access-Control-Allow-Headers")).contains("Last-Event-ID");

        for (String head : List.of(EVENT_SOURCE, preflight)) {
            RawHttp.Response foreign = request(head + "\r\nOrigin: https://other.example");
            assertThat(foreign.status()).isEqualTo(403);
            assertThat(foreign.headers()).doesNotContainKey("Access-Control-Allow-Origin");
        }
    }

    @Test
    void anHttp10ProxyGetsNoChunks() throws Exception {
        sendAndEnd(new WatchEvent.Synced("t0"));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.http.port())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write("GET /watch?key=a HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .contains("\r\n\r\nretry: 1000\n\nevent: synced\n")
                    .doesNotContain("chunked")
                    .endsWith("}\n\n");
        }
    }

    @Test
    void anIdleStreamHoldsNoAdmissionSlotAndEndsWithItsConnection() throws Exception {
        node.watcher.acceptWatches();
        ScriptedWatcher.Opened watch;
        try (RawHttp http = new RawHttp(node.http.port())) {
            http.send(WATCH, NOTHING);
            assertThat(http.response(true).status()).isEqualTo(200);
            watch = node.watcher.next();
            assertThat(node.http.inFlightRequests()).isZero();
            assertThat(watch.isCancelled()).isFalse();
        }
        watch.awaitCancel();
    }

    @Test
    void headEndsItsWatch() throws Exception {
        node.watcher.acceptWatches();
        try (RawHttp http = new RawHttp(node.http.port())) {
            http.send("HEAD /watch?key=a HTTP/1.1", NOTHING);
            assertThat(http.response(true).headers())
                    .containsEntry("Content-Type", "text/event-stream")
                    .doesNotContainKey("Content-Length");
            node.watcher.next().awaitCancel();
            http.send("GET /health HTTP/1.1", NOTHING);
            assertThat(http.response().json().get("status").textValue()).isEqualTo("UP");
        }
    }

    @Test
    void anEventThatExceedsTheResponseMemoryEndsTheStream() throws Exception {
        sendAndEnd(
                new WatchEvent.Synced("t0"),
                ScriptedWatcher.put("large", new byte[RpcLimits.BODY_BYTES]),
                new WatchEvent.Progress("skips"));

        assertThat(request(WATCH).text()).contains("id: t0", "OVERLOADED").doesNotContain("skips");
        node.watcher.next().awaitCancel();
    }

    private void sendAndEnd(WatchEvent... events) {
        node.watcher.onOpen(sink -> {
            List.of(events).forEach(sink::accept);
            sink.fail(SHUTTING_DOWN);
        });
    }

    private RawHttp.Response request(String head) throws IOException {
        return RawHttp.request(node.http.port(), head);
    }
}
