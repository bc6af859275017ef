package io.kvcluster.node.rpc.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.rpc.ClientConnections;
import io.kvcluster.node.rpc.HealthView;
import io.kvcluster.node.rpc.MapHandler;
import io.kvcluster.node.rpc.RpcFixture;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.memory.MemoryAccount;
import io.kvcluster.node.seams.memory.MemoryBudget;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.node.seams.memory.TestMemory;
import io.kvcluster.proto.admin.NodeStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the node and cluster information routes, and the HTTP server's behaviour under load, with slow clients and at
 * shutdown.
 */
class HttpNodeTest {
    private RpcFixture node;

    @BeforeEach
    void start() throws Exception {
        // Not the shared limits, because a drain of their connections is final.
        node = new RpcFixture(RpcFixture.limits(64, Duration.ofMillis(300)));
    }

    @AfterEach
    void stop() throws Exception {
        node.close();
    }

    @Test
    void theRootIdentifiesTheNodeAndListsTheEndpoints() throws Exception {
        JsonNode index = get("/").json();
        assertThat(index.get("cluster").textValue()).isEqualTo("demo");
        assertThat(index.get("node").textValue()).isEqualTo("demo-0");
        assertThat(index.get("version").textValue()).isEqualTo("0.1.0");
        assertThat(index.get("endpoints").findValuesAsText("path"))
                .contains("/kv/{key}", "/batch", "/mapping", "/nodes", "/ring", "/health/ready", "/metrics");
    }

    @Test
    void theMappingOfAKeyNamesItsReplicasPrimaryFirst() throws Exception {
        JsonNode mapping = get("/mapping?key=a+b%2B").json();
        assertThat(mapping.get("key").textValue())
                .as("'+' is a space in a query")
                .isEqualTo("a b+");
        assertThat(mapping.get("partition").intValue()).isEqualTo(4);
        assertThat(mapping.get("ringEpoch").intValue()).isEqualTo(7);
        assertThat(mapping.get("primary").get("name").textValue()).isEqualTo("demo-0");
        JsonNode replica = mapping.get("replicas").get(0);
        assertThat(replica.get("address").textValue()).isEqualTo("127.0.0.10");
        assertThat(replica.get("status").textValue()).isEqualTo("UP");
        assertThat(get("/mapping?key=_w&keyEncoding=base64url")
                        .json()
                        .get("partition")
                        .intValue())
                .isEqualTo(1);
    }

    @Test
    void theMappingOfAMovingPartitionListsSourceAndTargetReplicas() throws Exception {
        assertThat(get("/mapping?key=a").json().has("move")).isFalse();
        node.moving = true;
        JsonNode mapping = get("/mapping?key=a").json();
        assertThat(mapping.at("/replicas/0/name").textValue()).isEqualTo("demo-0");
        assertThat(mapping.at("/move/phase").textValue()).isEqualTo("READ_NEW");
        assertThat(mapping.at("/move/copyEpoch").intValue()).isEqualTo(6);
        assertThat(mapping.at("/move/replicas/0/name").textValue()).isEqualTo("demo-3");
        assertThat(mapping.at("/move/replicas/0/state").textValue()).isEqualTo("JOINING");
    }

    @Test
    void nodesReturnsTheViewOfTheQueriedNode() throws Exception {
        JsonNode nodes = get("/nodes").json();
        assertThat(nodes.get("asked").textValue()).isEqualTo("demo-0");
        JsonNode first = nodes.get("nodes").get(0);
        assertThat(first.get("storeId").textValue()).isEqualTo("00000000000000a0");
        assertThat(first.get("zone").textValue()).isEqualTo("zone-a");
        assertThat(first.get("state").textValue()).isEqualTo("NORMAL");
        assertThat(first.get("warmingUp").isBoolean()).isTrue();
        assertThat(first.get("since").textValue()).isEqualTo("2023-11-14T22:13:20Z");
        assertThat(first.get("lastHeartbeat").textValue()).isEqualTo("2023-11-14T22:13:21.500Z");
        assertThat(first.get("partitions").intValue()).isEqualTo(64);
        assertThat(first.get("primaryPartitions").intValue()).isEqualTo(22);
    }

    @Test
    void theRingIsItsCanonicalText() throws Exception {
        JsonNode ring = get("/ring").json();
        assertThat(ring.get("cluster").textValue()).isEqualTo("demo");
        assertThat(ring.get("members").get(0).get("name").textValue()).isEqualTo("demo-0");
    }

    @Test
    void onlyTheRecoveryRecordCanBeIncludedInTheRing() throws Exception {
        assertThat(get("/ring?include=recovery").status()).isEqualTo(200);
        assertThat(get("/ring?include=all").json().get("detail").textValue())
                .isEqualTo("include 'all' is invalid: it must be recovery, link, or both separated by a comma");
    }

    @Test
    void reportsNoRingBeforeTheFirstRing() throws Exception {
        node.hasRing = false;
        for (String path : new String[] {"/ring", "/mapping?key=a"}) {
            RawHttp.Response answer = get(path);
            assertThat(answer.status()).isEqualTo(503);
            assertThat(answer.json().get("reason").textValue()).isEqualTo("NO_RING");
            assertThat(answer.header("Retry-After")).isEqualTo("1");
        }
        assertThat(get("/nodes").json().get("nodes")).isEmpty();
        assertThat(get("/nodes").json().get("ringEpoch").intValue()).isZero();
    }

    @Test
    void probesFollowThePhase() throws Exception {
        expectHealth(NodeStatus.Phase.RECOVERING, 200, 503);
        expectHealth(NodeStatus.Phase.WAITING_FOR_RING, 200, 503);
        expectHealth(NodeStatus.Phase.SERVING, 200, 200);
        expectHealth(NodeStatus.Phase.DRAINING, 200, 503);
        expectHealth(NodeStatus.Phase.FAILED, 503, 503);
    }

    private void expectHealth(NodeStatus.Phase phase, int live, int ready) throws IOException {
        node.health = new HealthView.Health(phase, "because");
        assertThat(get("/health/live").status()).as("live, " + phase).isEqualTo(live);
        assertThat(get("/health").status()).isEqualTo(ready);
        RawHttp.Response answer = get("/health/ready");
        assertThat(answer.status()).as("ready, " + phase).isEqualTo(ready);
        assertThat(answer.json().get("phase").textValue()).isEqualTo(phase.name());
        assertThat(answer.json().get("message").textValue()).isEqualTo("because");
        assertThat(answer.json().get("ready").booleanValue()).isEqualTo(ready == 200);
    }

    @Test
    void metricsAreRenderedForWhatTheScraperAccepts() throws Exception {
        RawHttp.Response answer =
                RawHttp.request(node.http.port(), "GET /metrics HTTP/1.1\r\nAccept: application/openmetrics-text");
        assertThat(answer.text()).isEqualTo("accept=application/openmetrics-text");
    }

    @Test
    void severalRequestsShareAConnection() throws Exception {
        try (RawHttp http = new RawHttp(node.http.port())) {
            for (int i = 0; i < 5; i++) {
                http.send("PUT /kv/a HTTP/1.1\r\nContent-Length: 13", "{\"value\":\"v\"}".getBytes());
                assertThat(http.response().status()).isEqualTo(200);
                http.send("GET /kv/a?consistency=nonsense HTTP/1.1", new byte[0]);
                assertThat(http.response().status()).isEqualTo(400);
            }
        }
    }

    @Test
    void aBodyThatTricklesInTooSlowlyIsRefused() throws Exception {
        try (RawHttp http = new RawHttp(node.http.port())) {
            http.send("PUT /kv/a HTTP/1.1\r\nContent-Length: 100000", "{".getBytes());
            CompletableFuture<RawHttp.Response> answer = CompletableFuture.supplyAsync(() -> {
                try {
                    return http.response();
                } catch (IOException e) {
                    throw new IllegalStateException(e);
                }
            });
            await().pollInterval(Duration.ofMillis(50)).until(() -> {
                if (!answer.isDone()) {
                    http.sendBytes(" ".getBytes());
                }
                return answer.isDone();
            });
            assertThat(answer.get().status()).isEqualTo(400);
            assertThat(answer.get().json().get("detail").textValue()).contains("did not arrive within 300 ms");
            assertThat(answer.get().header("Connection")).isEqualTo("close");
            assertThat(node.store.receivedCommands).isEmpty();
        }
    }

    @Test
    void aDisconnectDuringTheBodyReleasesTheRequest() throws Exception {
        try (RawHttp http = new RawHttp(node.http.port())) {
            http.send("PUT /kv/a HTTP/1.1\r\nContent-Length: 100000", "{\"value\":".getBytes());
            await().until(() -> node.http.inFlightRequests() == 1);
        }
        await().until(() -> node.http.inFlightRequests() == 0);
        assertThat(node.store.receivedCommands).isEmpty();
        assertThat(get("/kv/a").status()).isEqualTo(404);
    }

    @Test
    void aDisconnectBeforeTheResponseReleasesTheRequest() throws Exception {
        var held = new CopyOnWriteArrayList<Consumer<Outcome>>();
        node.store.handleWith((_, done) -> held.add(done));
        try (RawHttp http = new RawHttp(node.http.port())) {
            http.send("GET /kv/a HTTP/1.1", new byte[0]);
            await().until(() -> held.size() == 1);
        }
        held.getFirst().accept(new Outcome.Applied(1, new byte[0], MapHandler.SERVING_INFO));
        await().until(() -> node.http.inFlightRequests() == 0);
        node.store.reset();
        assertThat(get("/kv/a").status()).isEqualTo(404);
    }

    @Test
    void requestsBeyondTheInFlightLimitAreRefusedButProbesAreServed() throws Exception {
        node.close();
        node = new RpcFixture(RpcFixture.limits(2, Duration.ofSeconds(5)));
        var held = new CopyOnWriteArrayList<Consumer<Outcome>>();
        node.store.handleWith((_, done) -> held.add(done));
        try (RawHttp first = new RawHttp(node.http.port());
                RawHttp second = new RawHttp(node.http.port())) {
            first.send("GET /kv/a HTTP/1.1", new byte[0]);
            second.send("GET /kv/a HTTP/1.1", new byte[0]);
            await().until(() -> held.size() == 2);
            RawHttp.Response refused = get("/kv/a");
            assertThat(refused.status()).isEqualTo(503);
            assertThat(refused.json().get("reason").textValue()).isEqualTo("OVERLOADED");
            assertThat(refused.header("Retry-After")).isEqualTo("1");
            assertThat(get("/health/ready").status()).isEqualTo(200);
            assertThat(get("/metrics").status()).isEqualTo(200);
            assertThat(node.http.overloadRejections()).isEqualTo(1);
            held.forEach(
                    done -> done.accept(new Outcome.NotApplied(io.kvcluster.node.command.Reason.CANNOT_SAY, true, "")));
            assertThat(first.response().status()).isEqualTo(503);
            assertThat(second.response().status()).isEqualTo(503);
        }
    }

    @Test
    void theTotalMemoryOfRequestBodiesIsBounded() throws Exception {
        node.close();
        RpcLimits limits = RpcFixture.limits(64, Duration.ofSeconds(60));
        MemoryAccount uploads = limits.memory().account(MemoryUse.LARGE_REQUESTS);
        node = new RpcFixture(limits);
        var held = new CopyOnWriteArrayList<Consumer<Outcome>>();
        try (RawHttp first = new RawHttp(node.http.port())) {
            node.store.handleWith((_, done) -> held.add(done));
            byte[] padded = ("{\"value\":\"v\"}" + " ".repeat(7 << 20)).getBytes();
            first.send("PUT /kv/a?timeout=60s HTTP/1.1\r\nContent-Length: " + padded.length, padded);
            await().until(() -> held.size() == 1);
            node.store.reset();

            RawHttp.Response refused = putBytes(20_000);
            assertThat(refused.json().get("reason").textValue()).isEqualTo("OVERLOADED");
            assertThat(refused.json().get("retryable").booleanValue()).isTrue();
            assertThat(refused.header("Connection"))
                    .as("the connection stays usable")
                    .isNull();
            assertThat(putBytes(1_000).status()).as("a small request").isEqualTo(200);
            held.getFirst().accept(new Outcome.Applied(1, new byte[0], MapHandler.SERVING_INFO));
        }
        await().until(() -> uploads.used() == 0);
        assertThat(putBytes(20_000).status()).as("the memory was released").isEqualTo(200);
    }

    @Test
    @Tag("tier2")
    void aStalledUploadGivesWayToWaitingRequests() throws Exception {
        node.close();
        RpcLimits limits = RpcFixture.limits(64, Duration.ofMinutes(10));
        node = new RpcFixture(limits);
        try (RawHttp stalled = new RawHttp(node.http.port())) {
            stalled.send("POST /batch HTTP/1.1\r\nContent-Length: " + RpcLimits.BODY_BYTES, "{".getBytes());
            await().until(() ->
                    limits.memory().account(MemoryUse.LARGE_REQUESTS).used() > 0);

            // This request gives up before the upload counts as stalled.
            putBytes(20_000);

            assertThat(stalled.response().json().get("reason").textValue()).isEqualTo("OVERLOADED");
            assertThat(putBytes(20_000).status()).isEqualTo(200);
        }
    }

    @Test
    void atTheConnectionLimitTheLongestIdleConnectionIsClosed() throws Exception {
        node.close();
        RpcLimits limits = RpcFixture.limits(64, TestMemory.ofHeap(8 << 20), Duration.ofSeconds(60));
        node = new RpcFixture(limits);
        var held = new CopyOnWriteArrayList<Consumer<Outcome>>();
        node.store.handleWith((_, done) -> held.add(done));
        List<RawHttp> idle = new ArrayList<>();
        try (RawHttp busy = new RawHttp(node.http.port())) {
            busy.send("DELETE /kv/a?timeout=60s HTTP/1.1", new byte[0]);
            await().until(() -> held.size() == 1);
            for (int i = 0; i < 100; i++) {
                idle.add(new RawHttp(node.http.port()));
            }

            assertThat(get("/health/live").status()).isEqualTo(200);

            assertThat(idle.getFirst().isClosed()).isTrue();
            assertThat(limits.connections().evictions()).isBetween(1L, 99L);
            idle.getLast().send("GET /health/live HTTP/1.1", new byte[0]);
            assertThat(idle.getLast().response().status()).isEqualTo(200);
            held.getFirst().accept(new Outcome.Applied(1, new byte[0], MapHandler.SERVING_INFO));
            assertThat(busy.response().status()).isEqualTo(200);
        } finally {
            for (RawHttp each : idle) {
                each.close();
            }
        }
        await().until(() -> limits.memory().account(MemoryUse.CONNECTIONS).used() == 0);
    }

    private RawHttp.Response putBytes(int length) throws IOException {
        return RawHttp.request(
                node.http.port(),
                "PUT /kv/a HTTP/1.1\r\nContent-Type: application/octet-stream\r\nContent-Length: " + length,
                new byte[length]);
    }

    @Test
    void drainingServesPipelinedRequestsAndThenAsksTheClientToClose() throws Exception {
        try (RawHttp http = new RawHttp(node.http.port())) {
            http.send("GET /nodes HTTP/1.1", new byte[0]);
            assertThat(http.response().header("Connection")).isNull();
            node.http.connections().beginDrain();

            http.sendBytes(
                    "GET /nodes HTTP/1.1\r\nHost: localhost\r\n\r\n".repeat(3).getBytes(StandardCharsets.US_ASCII));

            assertThat(List.of(http.response(), http.response(), http.response()))
                    .allMatch(response -> response.status() == 200)
                    .extracting(response -> response.header("Connection"))
                    .containsExactly(null, null, "close");
            assertThat(http.isClosed()).isTrue();
        }
    }

    @Test
    void aStoppingNodeWaitsOnlyForConnectionsThatClientsHaveUsedRecently() throws Exception {
        node.close();
        AtomicLong seconds = new AtomicLong();
        Clock clock = new Clock() {
            @Override
            public long wallMillis() {
                return 0;
            }

            @Override
            public long nanos() {
                return TimeUnit.SECONDS.toNanos(seconds.get());
            }
        };
        MemoryBudget memory = TestMemory.ofHeap(400L << 20);
        ClientConnections connections = new ClientConnections(memory, clock);
        node = new RpcFixture(new RpcLimits(64, memory, connections, Duration.ofSeconds(10)));
        try (RawHttp scraper = new RawHttp(node.http.port())) {
            scraper.send("GET /metrics HTTP/1.1", new byte[0]);
            assertThat(scraper.response().status()).isEqualTo(200);
            assertThat(connections.expectsRequests()).isFalse();

            assertThat(get("/nodes").status()).isEqualTo(200);
            await().until(() -> connections.count() == 1);
            assertThat(connections.expectsRequests()).as("a reconnect").isTrue();
            seconds.set(2);
            assertThat(connections.expectsRequests()).isFalse();

            scraper.send("GET /nodes HTTP/1.1", new byte[0]);
            assertThat(scraper.response().status()).isEqualTo(200);
            seconds.set(7);
            assertThat(connections.expectsRequests()).as("a slow client").isTrue();
            await().until(() -> seconds.addAndGet(7) > 0 && !connections.expectsRequests());
            assertThat(seconds).as("counted as idle, not as busy").hasValueLessThan(300);
        }
    }

    @Test
    void stoppingClosesIdleConnectionsAndCompletesInFlightRequests() throws Exception {
        var held = new CopyOnWriteArrayList<Consumer<Outcome>>();
        node.store.handleWith((_, done) -> held.add(done));
        try (RawHttp idle = new RawHttp(node.http.port());
                RawHttp http = new RawHttp(node.http.port())) {
            http.send("PUT /kv/a HTTP/1.1\r\nContent-Length: 13", "{\"value\":\"v\"}".getBytes());
            await().until(() -> held.size() == 1);
            node.http.connections().beginDrain();
            var stopped = CompletableFuture.supplyAsync(() -> node.http.stop(Duration.ofSeconds(20)));
            assertThat(idle.isClosed()).isTrue();
            assertThat(stopped).isNotDone();

            held.getFirst().accept(new Outcome.Applied(1, new byte[0], MapHandler.SERVING_INFO));
            RawHttp.Response response = http.response();
            assertThat(response.status()).isEqualTo(200);
            assertThat(response.header("Connection")).isEqualTo("close");
            http.finishSending();
            assertThat(stopped.get(20, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void stoppingWaitsAtMostTheGracePeriod() throws Exception {
        node.store.handleWith((_, _) -> {});
        try (RawHttp http = new RawHttp(node.http.port())) {
            http.send("GET /kv/a HTTP/1.1", new byte[0]);
            await().until(() -> node.store.receivedCommands.size() == 1);
            assertThat(node.http.stop(Duration.ofMillis(50))).isFalse();
        }
    }

    private RawHttp.Response get(String path) throws IOException {
        return RawHttp.request(node.http.port(), "GET " + path + " HTTP/1.1");
    }
}
