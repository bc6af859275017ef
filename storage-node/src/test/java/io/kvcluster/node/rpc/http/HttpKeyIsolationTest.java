package io.kvcluster.node.rpc.http;

import static io.kvcluster.node.rpc.http.SecureHttpFixture.TLS;
import static io.kvcluster.node.rpc.http.SecureHttpFixture.bearer;
import static io.kvcluster.node.rpc.http.SecureHttpFixture.user;
import static io.kvcluster.node.rpc.http.SecureHttpFixture.volume;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.rpc.Problem;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.Permission;
import io.kvcluster.security.Token;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A token for one prefix must not reach or learn about any other key, however the key is written. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HttpKeyIsolationTest {
    private static final Token SHOP = Token.generate();
    private static final Token WRITER = Token.generate();
    private static final String VALUE = "{\"value\":\"v\"}";

    /** Its key is outside shop/, but its text starts with the granted prefix "shop-". */
    private static final String BASE64_LOOKALIKE = "shop-AAA";

    private static final List<String> CONDITIONS = List.of(
            "\r\nIf-Match: *",
            "\r\nIf-Match: \"1\", \"2\"",
            "\r\nIf-Match: W/\"1\"",
            "\r\nIf-None-Match: *",
            "\r\nIf-None-Match: \"1\"");

    private SecureHttpFixture node;
    private final AtomicInteger watches = new AtomicInteger();

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        node = new SecureHttpFixture(
                directory,
                volume(
                        ClientAuthMode.REQUIRED,
                        user("shop", SHOP, Permission.READ, Permission.WRITE)
                                .addPrefixes("shop/")
                                .addPrefixes("shop-")
                                .build(),
                        user("writer", WRITER, Permission.WRITE).build()));
        node.watcher.onOpen(sink -> {
            watches.incrementAndGet();
            sink.fail(new Outcome.NotApplied(Reason.NO_RING, true, "no ring yet"));
        });
    }

    @BeforeEach
    void reset() {
        node.store.reset();
        node.put("bank/a", "secret");
        node.put("shop/a", "public");
        node.put("shop0", "secret");
    }

    @AfterAll
    void stop() throws InterruptedException {
        node.close();
    }

    static Stream<Arguments> keysInUrls() {
        return Stream.of(
                Arguments.of("bank/a", "utf-8"),
                Arguments.of("%62ank%2Fa", "utf-8"),
                Arguments.of("shop", "utf-8"),
                Arguments.of("shop0", "utf-8"),
                Arguments.of("SHOP/a", "utf-8"),
                Arguments.of("/shop/a", "utf-8"),
                Arguments.of("./shop/a", "utf-8"),
                Arguments.of("bank/../shop/a", "utf-8"),
                Arguments.of("shop%252Fa", "utf-8"),
                Arguments.of("shop;x/a", "utf-8"),
                Arguments.of(base64("bank/a"), "base64url"),
                Arguments.of(BASE64_LOOKALIKE, "base64url"));
    }

    @ParameterizedTest
    @MethodSource("keysInUrls")
    void aKeyInTheUrlIsCheckedAfterDecoding(String key, String encoding) throws IOException {
        String parameter = encoding.equals("utf-8") ? "" : "keyEncoding=" + encoding;
        for (String target : List.of(
                "/kv/%s?",
                "/read/%s?",
                "/kv?key=%s&",
                "/keys?prefix=%s&",
                "/keys?values=true&prefix=%s&",
                "/watch?key=%s&",
                "/watch?list=true&prefix=%s&")) {
            for (String method : List.of("GET ", "HEAD ")) {
                assertForbidden(SHOP, method + target.replace("%s", key) + parameter, "", "");
            }
        }
        String target = "/kv/" + key + "?" + parameter;
        assertForbidden(SHOP, "GET " + target, "\r\nAccept: application/octet-stream", "");
        assertForbidden(SHOP, "GET https://localhost" + target, "", "");
        assertForbidden(SHOP, "PUT " + target, "", VALUE);
        assertForbidden(SHOP, "PUT " + target + "&if-version=1", "", VALUE);
        assertForbidden(SHOP, "DELETE " + target, "", "");
        assertForbidden(SHOP, "DELETE " + target, "\r\nIf-Match: \"1\"\r\nX-KV-Context: AQI", "");
    }

    static Stream<String> keysInJson() {
        return Stream.of(
                "\"key\":\"bank/a\"",
                "\"key\":\"\\u0062ank\\/a\"",
                "\"key\":\"shop%2Fa\"",
                "\"keyEncoding\":\"base64url\",\"key\":\"" + base64("bank/a") + "\"",
                "\"keyEncoding\":\"base64url\",\"key\":\"" + BASE64_LOOKALIKE + "\"");
    }

    @ParameterizedTest
    @MethodSource("keysInJson")
    void aKeyInTheBodyIsCheckedAfterDecodingAndForEachBatchItem(String key) throws IOException {
        assertForbidden(SHOP, "POST /write", "", "{" + key + ",\"value\":\"v\"}");
        assertForbidden(SHOP, "PUT /kv", "", "{" + key + ",\"value\":\"v\"}");

        RawHttp.Response batch = node.request(TLS, "POST /batch", bearer(SHOP), """
                {"operations":[{"type":"GET","key":"shop/a"},{"type":"GET",KEY},{"type":"PUT",KEY,"value":"v"},
                {"type":"PUT",KEY,"value":"v","ifVersion":"1"},{"type":"DELETE",KEY},{"type":"PUT","key":"shop/b","value":"v"}]}
                """.replace("KEY", key));

        assertThat(batch.json().findValuesAsText("status")).containsExactly("200", "403", "403", "403", "403", "200");
        assertThat(batch.json().findValues("version")).hasSize(2);
        assertThat(reachedKeys()).containsExactlyInAnyOrder("shop/a", "shop/b");
    }

    @Test
    void dotSegmentsAreNotResolvedAfterTheCheck() throws IOException {
        assertThat(node.request(TLS, "GET /kv/shop/../bank/a", bearer(SHOP), "").status())
                .isEqualTo(404);
        assertThat(reachedKeys()).containsExactly("shop/../bank/a");
    }

    @Test
    void listsAndWatchesCannotBeWidened() throws IOException {
        for (String target : List.of(
                "/keys",
                "/keys?prefix=",
                "/keys?prefix=s",
                "/keys?after=shop/",
                "/keys?next=" + base64("shop/"),
                "/keys?partition=0",
                "/keys?partition=0&after=shop/",
                "/watch?prefix=",
                "/watch?prefix=s&resume=t0")) {
            assertForbidden(SHOP, "GET " + target, "", "");
        }
        assertForbidden(SHOP, "GET /watch?key=bank/a", "\r\nAccept: text/event-stream\r\nLast-Event-ID: t0", "");
    }

    @Test
    void anErrorIsTheSameWhetherOrNotTheKeyExists() throws IOException {
        for (String request : List.of(
                "GET /kv/bank/a", "GET /read/bank/a", "DELETE /kv/bank/a?if-version=1", "GET /keys?prefix=bank/")) {
            node.put("bank/a", "secret");
            RawHttp.Response present = node.request(TLS, request, bearer(SHOP), "");
            node.store.values.clear();

            assertThat(node.request(TLS, request, bearer(SHOP), "").text()).isEqualTo(present.text());
            assertThat(present.json().get("identity").textValue()).isEqualTo("user:shop");
        }
    }

    @Test
    void everyFormOfConditionNeedsRead() throws IOException {
        for (String condition : CONDITIONS) {
            assertForbidden(WRITER, "PUT /kv/bank/a", condition, VALUE);
            assertForbidden(WRITER, "DELETE /kv/bank/a", condition, "");
            assertForbidden(WRITER, "POST /write", condition, "{\"key\":\"bank/a\",\"value\":\"v\"}");
            assertForbidden(WRITER, "PUT /kv", condition, "{\"key\":\"bank/a\",\"value\":\"v\"}");
        }
        RawHttp.Response batch = node.request(
                TLS,
                "POST /batch",
                bearer(WRITER),
                "{\"operations\":[{\"type\":\"DELETE\",\"key\":\"bank/a\",\"ifVersion\":0}]}");
        assertThat(batch.json().at("/results/0/permission").textValue()).isEqualTo("Read");
        assertThat(reachedKeys()).isEmpty();
    }

    private void assertForbidden(Token token, String request, String headers, String body) throws IOException {
        RawHttp.Response response = node.request(TLS, request, bearer(token) + headers, body);
        assertThat(response.status()).as(request + headers).isEqualTo(403);
        assertThat(response.headers()).doesNotContainKeys("ETag", "X-KV-Version", "X-KV-Context");
        assertThat(response.text()).doesNotContain("secret", "\"version\"", "\"context\"");
        assertThat(reachedKeys()).as(request).isEmpty();
        assertThat(watches).as(request).hasValue(0);
    }

    private List<String> reachedKeys() {
        return node.store.receivedCommands.stream()
                .map(command -> new String(command.key().bytes(), UTF_8))
                .toList();
    }

    private static String base64(String key) {
        return Problem.BASE64URL.encodeToString(key.getBytes(UTF_8));
    }
}
