package io.kvcluster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.kvcluster.proto.kv.Consistency;
import io.kvcluster.proto.kv.DeleteRequest;
import io.kvcluster.proto.kv.FindKeysRequest;
import io.kvcluster.proto.kv.FindKeysResponse;
import io.kvcluster.proto.kv.KvServiceGrpc;
import io.kvcluster.proto.kv.PutRequest;
import io.kvcluster.proto.kv.WatchEvent;
import io.kvcluster.proto.kv.WatchRequest;
import io.kvcluster.proto.kv.WatchResponse;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests watches and prefix reads over both protocols on real nodes. */
@Timeout(300)
class WatchIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int MAX_WATCHES = 1_000;

    @TempDir
    private Path directory;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<Socket> sockets = new ArrayList<>();
    private ThreeNodes nodes;
    private KvServiceGrpc.KvServiceBlockingStub writer;

    @BeforeEach
    void start() throws Exception {
        // A shutdown that waited out this grace period would exceed the test's timeout.
        nodes = new ThreeNodes(directory, "127.23.40", Map.of("KV_SHUTDOWN_GRACE_MILLIS", "600000"));
        nodes.startAll();
        nodes.pushFirstRing("LastWriterWins");
        writer = nodes.kv(2).withDeadline(null);
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> writer.put(request("started", ByteString.EMPTY)
                        .setConsistency(Consistency.ALL)
                        .build()));
    }

    @AfterEach
    void stop() throws IOException {
        http.shutdownNow();
        closeSockets();
        nodes.close();
    }

    @Test
    void aWatchListsAndResumesOnAnotherNodeOverEitherProtocol() throws Exception {
        put("app/a", "1");
        put("app/b", "2");
        put("other", "3");
        Iterator<WatchResponse> first =
                nodes.kv(0).withDeadline(null).watch(watch("app/").setList(true).build());
        List<WatchEvent> listed = untilSynced(first);
        assertThat(listed.getFirst().hasReset()).isTrue();
        assertThat(listed.stream()
                        .filter(WatchEvent::hasPut)
                        .map(event -> event.getPut().getKey().toStringUtf8())
                        .distinct())
                .containsExactlyInAnyOrder("app/a", "app/b");
        String token = listed.getLast().getSynced().getToken();

        assertThat(get(1, "/watch?prefix=app/&resume=nonsense"))
                .extracting(HttpResponse::statusCode)
                .isEqualTo(400);
        assertThat(get(1, "/watch?prefix=other&resume=" + token).body())
                .contains("INVALID_PARAMETER", "same key or prefix");
        assertFails(nodes.kv(1).watch(watch("other").setResume(token).build()), Status.Code.INVALID_ARGUMENT, "resume");
        assertFails(nodes.kv(1).watch(watch("app/").setResume("?").build()), Status.Code.INVALID_ARGUMENT, "resume");

        nodes.stop(0);
        assertFails(first, Status.Code.UNAVAILABLE, "shutting down");
        put("app/c", "4");
        writer.delete(DeleteRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("app/a"))
                .setConsistency(Consistency.QUORUM)
                .build());

        Iterator<String> resumed = http.send(
                        HttpRequest.newBuilder(uri(1, "/watch?prefix=app/&list=true"))
                                .header("Last-Event-ID", token)
                                .build(),
                        HttpResponse.BodyHandlers.ofLines())
                .body()
                .iterator();
        assertThat(until(resumed, "event: synced"))
                .contains(
                        "event: put\ndata: {\"key\":\"app/c\",\"value\":\"4\"",
                        "event: delete\ndata: {\"key\":\"app/a\"")
                .doesNotContain("event: reset");
        put("app/d", "5");
        assertThat(until(resumed, "app/d")).contains("\"value\":\"5\"");

        nodes.stop(1);
        assertThat(until(resumed, "SHUTTING_DOWN")).contains("event: error");
    }

    @Test
    @Tag("tier2")
    @Tag("watch")
    void clientsThatStopReadingDelayNeitherWritersNorShutdown() throws Exception {
        Iterator<WatchResponse> _ =
                nodes.kv(0).withDeadline(null).watch(watch("").build());
        Iterator<WatchResponse> late =
                nodes.kv(0).withDeadline(null).watch(watch("").build());
        untilSynced(late);
        openWithoutReading("/watch?prefix=");
        awaitWatches(3);

        Set<String> missing = new HashSet<>();
        for (int i = 0; i < 100; i++) {
            put("k" + i, "v".repeat(256 * 1024));
            missing.add("k" + i);
        }
        while (!missing.isEmpty()) {
            late.next()
                    .getEventsList()
                    .forEach(event -> missing.remove(event.getPut().getKey().toStringUtf8()));
        }

        assertThat(metric("kvstore_watch_events_total"))
                .as("the other two watches are paused")
                .isLessThan(300);
        CompletableFuture.runAsync(() -> nodes.stop(0)).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    @Tag("lengthy")
    void aNodeServesAThousandWatchesAndFreesThemOnDisconnect() throws Exception {
        for (int i = 0; i < MAX_WATCHES; i++) {
            openWithoutReading("/watch?key=k" + i);
        }
        awaitWatches(MAX_WATCHES);

        HttpResponse<String> refused = get(0, "/watch?key=more");
        assertThat(refused.statusCode()).isEqualTo(503);
        assertThat(refused.body()).contains("OVERLOADED", "limit of 1000 watches");
        assertFails(nodes.kv(0).watch(watch("more").build()), Status.Code.RESOURCE_EXHAUSTED, "limit of 1000 watches");
        assertThat(get(0, "/kv/started").statusCode()).isEqualTo(200);

        closeSockets();
        awaitWatches(0);
    }

    @Test
    void largeValuesArePagedOverBothProtocols() throws Exception {
        Map<String, String> expected = new TreeMap<>();
        for (int i = 0; i < 7; i++) {
            expected.put("page/" + i, Integer.toString(i).repeat(i == 3 ? 1024 * 1024 : 400_000));
        }
        expected.forEach(this::put);

        List<Map.Entry<String, String>> overGrpc = new ArrayList<>();
        List<Integer> pageSizes = new ArrayList<>();
        ByteString after = ByteString.EMPTY;
        do {
            FindKeysResponse page = writer.findKeys(FindKeysRequest.newBuilder()
                    .setPrefix(ByteString.copyFromUtf8("page/"))
                    .setAfter(after)
                    .setValues(true)
                    .build());
            assertThat(page.getIncludesValues()).isTrue();
            page.getItemsList()
                    .forEach(item -> overGrpc.add(Map.entry(
                            item.getKey().toStringUtf8(),
                            item.getValue().getValue().toStringUtf8())));
            pageSizes.add(page.getItemsCount());
            after = page.getNext();
        } while (!after.isEmpty());

        List<Map.Entry<String, String>> overHttp = new ArrayList<>();
        for (String next = ""; ; ) {
            JsonNode page = new ObjectMapper()
                    .readTree(get(1, "/keys?prefix=page/&values=true" + next).body());
            page.get("keys")
                    .forEach(item -> overHttp.add(Map.entry(
                            item.get("key").textValue(), item.get("value").textValue())));
            if (page.get("last").booleanValue()) {
                break;
            }
            next = "&next=" + page.get("next").textValue();
        }

        assertThat(pageSizes).containsExactly(2, 1, 1, 2, 1);
        assertThat(overGrpc.equals(List.copyOf(expected.entrySet())))
                .as("the items over gRPC")
                .isTrue();
        assertThat(overHttp.equals(overGrpc)).as("the items over HTTP").isTrue();
    }

    private void put(String key, String value) {
        writer.put(request(key, ByteString.copyFromUtf8(value)).build());
    }

    private static PutRequest.Builder request(String key, ByteString value) {
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(value)
                .setConsistency(Consistency.QUORUM);
    }

    private static WatchRequest.Builder watch(String prefix) {
        return WatchRequest.newBuilder().setPrefix(ByteString.copyFromUtf8(prefix));
    }

    /** The last event of the result is {@code synced}. */
    private static List<WatchEvent> untilSynced(Iterator<WatchResponse> stream) {
        List<WatchEvent> events = new ArrayList<>();
        while (true) {
            for (WatchEvent event : stream.next().getEventsList()) {
                events.add(event);
                if (event.hasSynced()) {
                    return events;
                }
            }
        }
    }

    private static String until(Iterator<String> lines, String text) {
        StringBuilder read = new StringBuilder();
        while (read.indexOf(text) < 0) {
            read.append(lines.next()).append('\n');
        }
        return read.toString();
    }

    private static void assertFails(Iterator<WatchResponse> stream, Status.Code code, String message) {
        assertThatThrownBy(() -> stream.forEachRemaining(_ -> {}))
                .hasMessageStartingWith(code.name())
                .hasMessageContaining(message);
    }

    private void openWithoutReading(String target) throws IOException {
        Socket socket = new Socket();
        sockets.add(socket);
        socket.setReceiveBufferSize(4 * 1024);
        socket.connect(new InetSocketAddress(nodes.address(0), 8080));
        socket.getOutputStream()
                .write(("GET " + target + " HTTP/1.1\r\nHost: localhost\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
    }

    private void closeSockets() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    private void awaitWatches(int count) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(metric("kvstore_watches")).isEqualTo(count));
    }

    private double metric(String name) throws Exception {
        return get(0, "/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElseThrow();
    }

    private HttpResponse<String> get(int node, String target) throws Exception {
        return http.send(HttpRequest.newBuilder(uri(node, target)).build(), HttpResponse.BodyHandlers.ofString());
    }

    private URI uri(int node, String target) {
        return URI.create("http://" + nodes.address(node) + ":8080" + target);
    }
}
