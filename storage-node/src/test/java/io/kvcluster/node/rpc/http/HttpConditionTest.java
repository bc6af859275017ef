package io.kvcluster.node.rpc.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.RequestContext.Condition;
import io.kvcluster.node.rpc.MapHandler;
import io.kvcluster.node.rpc.RpcFixture;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Conditional headers (RFC 9110, 13.1) on every route that writes one key. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HttpConditionTest {
    private static final String VALUE = "{\"value\":\"v\"}";
    private static final String KEY_AND_VALUE = "{\"key\":\"k\",\"value\":\"v\"}";
    private static final List<Write> WRITES = List.of(
            new Write("PUT", "/kv/k", VALUE),
            new Write("DELETE", "/kv/k", ""),
            new Write("PUT", "/kv", KEY_AND_VALUE),
            new Write("POST", "/write", KEY_AND_VALUE));

    private record Write(String method, String path, String body) {}

    private final AtomicInteger applied = new AtomicInteger();
    private RpcFixture node;
    private HttpClient client;

    @BeforeAll
    void start() throws Exception {
        node = new RpcFixture(RpcFixture.LONG_TIMEOUT_LIMITS);
        client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    }

    @AfterAll
    void stop() throws Exception {
        client.close();
        node.close();
    }

    /** The current version is 0 for a key without a value. A semicolon separates header lines. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            17 | If-Match      | "17"             | 200
            17 | If-Match      | "16"             | 412
            17 | If-Match      | "16", "17"       | 200
            17 | If-Match      | "16";"17"        | 200
            17 | If-Match      | ,"a,b" ,, "17",  | 200
            17 | If-Match      | W/"16","17"      | 200
            17 | If-Match      | "15", "16"       | 412
            17 | If-Match      | "16", W/"17"     | 412
            17 | If-Match      | W/"17"           | 412
            17 | If-Match      | "17-gzip"        | 412
            17 | If-Match      | ""               | 412
            17 | If-Match      | "18446744073709551633" | 412
            17 | If-Match      | *                | 200
            0  | If-Match      | *                | 412
            0  | If-Match      | "0"              | 200
            0  | If-Match      | W/"0"            | 412
            0  | If-Match      | "abc"            | 412
            0  | If-Match      | "16", "17"       | 412
            17 | If-None-Match | *                | 412
            17 | If-None-Match | "17"             | 412
            17 | If-None-Match | W/"17"           | 412
            17 | If-None-Match | "16", "17"       | 412
            17 | If-None-Match | "16";"17"        | 412
            17 | If-None-Match | "16", "abc"      | 200
            0  | If-None-Match | "17"             | 200
            0  | If-None-Match | *                | 200
            """)
    void aWriteIsAppliedOnceIfItsConditionHoldsAndOtherwiseNotAtAll(
            long current, String header, String value, int status) throws Exception {
        for (Write write : WRITES) {
            keyHasVersion(() -> current);

            HttpResponse<String> response = send(write, header, value);

            assertThat(response.statusCode())
                    .as("%s: %s", write, response.body())
                    .isEqualTo(status);
            assertThat(applied).as("%s", write).hasValue(status == 200 ? 1 : 0);
            if (status == 412) {
                assertThat(json(response).get("version").textValue()).isEqualTo(Long.toString(current));
            }
        }
    }

    @Test
    void theResponseToAWeakTagNamesTheAlternative() throws Exception {
        keyHasVersion(() -> 17);
        for (Write write : WRITES) {
            assertThat(json(send(write, "If-Match", "W/\"17\"")).get("detail").textValue())
                    .contains("weak ETag", "proxy", "if-version");
        }
    }

    @Test
    void aConcurrentWriteBetweenTwoAttemptsIsNotOverwritten() throws Exception {
        AtomicInteger version = new AtomicInteger(17);
        keyHasVersion(version::getAndIncrement);

        assertThat(send(WRITES.getFirst(), "If-Match", "\"16\", \"17\"").statusCode())
                .isEqualTo(412);
        assertThat(applied).hasValue(0);
    }

    @Test
    void attemptsOnAKeyThatKeepsChangingAreBounded() throws Exception {
        AtomicInteger version = new AtomicInteger(17);
        keyHasVersion(version::getAndIncrement);

        assertThat(send(WRITES.getFirst(), "If-None-Match", "\"1\"").statusCode())
                .isEqualTo(503);
        assertThat(applied).hasValue(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"If-Match", "If-None-Match"})
    void aBatchRefusesConditionalHeaders(String header) throws Exception {
        keyHasVersion(() -> 17);
        Write batch = new Write("POST", "/batch", "{\"operations\":[{\"type\":\"DELETE\",\"key\":\"k\"}]}");

        assertThat(json(send(batch, header, "W/\"17\"")).get("field").textValue())
                .isEqualTo(header);
        assertThat(applied).hasValue(0);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PUT  | /kv/k  | {"value":"v","context":null}
            PUT  | /kv/k  | {"value":"v","encoding":null}
            PUT  | /kv/k  | {"value":"v","ttl":null}
            POST | /write | {"key":"k","value":"v","ifVersion":null}
            POST | /write | {"key":"k","value":"v","keyEncoding":null}
            POST | /batch | {"operations":[{"type":"PUT","key":"k","value":"v","ttl":null}]}
            POST | /batch | {"operations":[{"type":"PUT","key":"k","value":"v","context":null}]}
            POST | /batch | {"operations":[{"type":"DELETE","key":"k","context":null}]}
            POST | /batch | {"operations":[{"type":"DELETE","key":"k","ifVersion":null}]}
            """)
    void aNullMemberIsRefused(String method, String path, String body) throws Exception {
        keyHasVersion(() -> 17);

        assertThat(send(new Write(method, path, body), "Content-Type", "application/json")
                        .statusCode())
                .isEqualTo(400);
        assertThat(applied).hasValue(0);
    }

    private void keyHasVersion(LongSupplier version) {
        applied.set(0);
        node.store.handleWith((command, done) -> {
            long current = version.getAsLong();
            Condition condition = command.request().condition();
            if (condition == null || condition.holds(current)) {
                applied.incrementAndGet();
                done.accept(new Outcome.Applied(100, new byte[] {1}, MapHandler.SERVING_INFO));
            } else {
                done.accept(Outcome.NotApplied.mismatch(current));
            }
        });
    }

    private HttpResponse<String> send(Write write, String header, String lines)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + node.http.port() + write.path()))
                .method(write.method(), HttpRequest.BodyPublishers.ofString(write.body()));
        for (String line : lines.split(";", -1)) {
            request.header(header, line);
        }
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString(UTF_8));
    }

    private static JsonNode json(HttpResponse<String> response) throws IOException {
        return HttpJson.MAPPER.readTree(response.body());
    }
}
