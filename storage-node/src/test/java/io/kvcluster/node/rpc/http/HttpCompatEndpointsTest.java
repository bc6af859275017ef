package io.kvcluster.node.rpc.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.rpc.RpcFixture;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the compatibility routes and response fields that users of simpler key-value stores expect. */
class HttpCompatEndpointsTest {
    private RpcFixture node;

    @BeforeEach
    void start() throws Exception {
        node = new RpcFixture();
    }

    @AfterEach
    void stop() throws Exception {
        node.close();
    }

    @Test
    void aWriteThroughOneRouteIsVisibleThroughAllOthers() throws Exception {
        JsonNode written = request("POST /write", "{\"key\":\"a b\",\"value\":\"1\"}", 200);
        assertThat(written.get("success").booleanValue()).isTrue();
        assertThat(written.get("quorum_reached").booleanValue()).isTrue();
        assertThat(written.get("message").textValue()).startsWith("stored by ");
        for (String read : new String[] {"GET /read/a%20b", "GET /kv?key=a+b", "GET /kv/a%20b"}) {
            assertThat(request(read, "", 200).get("value").textValue()).as(read).isEqualTo("1");
        }

        request("PUT /kv", "{\"key\":\"a b\",\"value\":\"2\"}", 200);
        JsonNode found = request("GET /kv?key=a+b", "", 200);
        assertThat(found.get("found").booleanValue()).isTrue();
        assertThat(found.get("value").textValue()).isEqualTo("2");
        assertThat(found.get("version").textValue())
                .isNotEqualTo(written.get("version").textValue());
    }

    @Test
    void aMissingKeyIsNotFound() throws Exception {
        for (String read : new String[] {"GET /read/nothing", "GET /kv?key=nothing"}) {
            JsonNode answer = request(read, "", 404);
            assertThat(answer.get("found").booleanValue()).as(read).isFalse();
            assertThat(answer.get("reason").textValue()).isEqualTo("NOT_FOUND");
        }
    }

    @Test
    void aWriteWithoutQuorumReportsQuorumNotReached() throws Exception {
        node.store.respondWith(new Outcome.NotApplied(Reason.NOT_ENOUGH_REPLICAS, true, "1 of 2 replicas answer"));
        JsonNode answer = request("POST /write", "{\"key\":\"a\",\"value\":\"1\"}", 503);
        assertThat(answer.get("success").booleanValue()).isFalse();
        assertThat(answer.get("quorum_reached").booleanValue()).isFalse();
        assertThat(answer.get("message").textValue()).isEqualTo("1 of 2 replicas answer");
    }

    @Test
    void healthAndStatusReportTheNodeType() throws Exception {
        assertThat(request("GET /health", "", 200).get("node_type").textValue()).isEqualTo("peer");
        JsonNode status = request("GET /status", "", 200);
        assertThat(status.get("node_type").textValue()).isEqualTo("peer");
        assertThat(status.get("mode").textValue()).isEqualTo("Leaderless");
        assertThat(status.get("members").intValue()).isPositive();
        node.hasRing = false;
        assertThat(request("GET /status", "", 200).has("members")).isFalse();
    }

    @Test
    void aSingleLeaderIsNamedAndAFollowerRefusesWrites() throws Exception {
        node.leader = "demo-0";
        assertThat(request("GET /health", "", 200).get("node_type").textValue()).isEqualTo("leader");
        node.leader = "demo-1";
        JsonNode status = request("GET /status", "", 200);
        assertThat(status.get("node_type").textValue()).isEqualTo("follower");
        assertThat(status.get("leader").textValue()).isEqualTo("demo-1");
        assertThat(status.get("mode").textValue()).isEqualTo("SingleLeader");

        node.store.respondWith(Outcome.NotApplied.notLeader("demo-0", new Outcome.Leader("demo-1", "10.0.0.2")));
        for (String write : new String[] {"POST /write", "PUT /kv", "PUT /kv/a"}) {
            byte[] body = "{\"key\":\"a\",\"value\":\"1\"}".getBytes(UTF_8);
            byte[] value = "{\"value\":\"1\"}".getBytes(UTF_8);
            byte[] sent = write.endsWith("a") ? value : body;
            RawHttp.Response answer =
                    RawHttp.request(node.http.port(), write + " HTTP/1.1\r\nContent-Length: " + sent.length, sent);
            assertThat(answer.status()).as(answer.text()).isEqualTo(403);
            assertThat(answer.headers().get("x-kv-leader")).isEqualTo("10.0.0.2");
            assertThat(answer.json().get("reason").textValue()).isEqualTo("NOT_LEADER");
            assertThat(answer.json().get("leader").textValue()).isEqualTo("demo-1");
            assertThat(answer.json().get("leaderAddress").textValue()).isEqualTo("10.0.0.2");
        }
    }

    private JsonNode request(String call, String body, int status) throws IOException {
        String length = body.isEmpty() ? "" : "\r\nContent-Length: " + body.length();
        RawHttp.Response answer = RawHttp.request(node.http.port(), call + " HTTP/1.1" + length, body.getBytes(UTF_8));
        assertThat(answer.status()).as(answer.text()).isEqualTo(status);
        return answer.json();
    }
}
