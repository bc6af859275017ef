package io.kvcluster.node.rpc.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Reason;
import io.kvcluster.node.rpc.RpcFixture;
import io.kvcluster.testing.Inputs;
import io.kvcluster.testing.Property;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/**
 * Fuzzes the HTTP server. Every response must have a documented status and no stack trace, no input may cause an
 * internal error, and the server must keep serving other clients.
 */
@Tag("slow")
class HttpFuzzTest {
    /**
     * 204 is the response to OPTIONS, and 501 reports an unimplemented feature. Client input must not cause any other
     * 5xx status.
     */
    private static final Set<Integer> DOCUMENTED = Set.of(200, 204, 207, 400, 404, 405, 406, 413, 414, 415, 431, 501);

    private static RpcFixture node;
    private static int requestCount;
    private static int unanswered;

    @BeforeAll
    static void start() throws Exception {
        node = new RpcFixture();
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
        // A replayed try or a run with few tries is too small a sample.
        if (requestCount >= 100) {
            assertThat(unanswered)
                    .as("requests without a response, out of " + requestCount)
                    .isLessThan(requestCount / 20);
        }
    }

    @Property(tries = 400)
    void anyPathAndQueryIsAnswered(Inputs inputs) throws Exception {
        String target = target(inputs);
        String method =
                inputs.oneOf("GET", "PUT", "DELETE", "POST", "HEAD", "OPTIONS", "TRACE", "CONNECT", "PATCH", "X");
        sendAndCheck(method + " " + target + " HTTP/1.1\r\nContent-Length: 0", new byte[0]);
    }

    @Property(tries = 400)
    void anyBodyIsAnswered(Inputs inputs) throws Exception {
        byte[] body = body(inputs);
        String path = inputs.oneOf("PUT /kv/a", "POST /batch", "PUT /kv/a?consistency=quorum", "DELETE /kv/a");
        sendAndCheck(path + " HTTP/1.1\r\nContent-Length: " + body.length, body);
    }

    @Property(tries = 200)
    void anyChunksAreAnswered(Inputs inputs) throws Exception {
        byte[] body = body(inputs);
        sendAndCheck("PUT /kv/a HTTP/1.1\r\nTransfer-Encoding: chunked", body);
    }

    @Property(tries = 300)
    void anyHeaderIsAnswered(Inputs inputs) throws Exception {
        String name = headerName(inputs);
        String value = headerValue(inputs);
        sendAndCheck("GET /kv/a HTTP/1.1\r\n" + name + ": " + value, new byte[0]);
    }

    @Property(tries = 300)
    void theServerSurvivesArbitraryBytes(Inputs inputs) throws Exception {
        byte[] bytes = inputs.bytes(0, 255);
        try (RawHttp http = new RawHttp(node.http.port())) {
            http.sendBytes(bytes);
            http.sendBytes("\r\n\r\n".getBytes(ISO_8859_1));
            http.finishSending();
            assertValidResponse(http.response());
        } catch (EOFException | SocketException closedWithoutAnswer) {
            // The bytes are not HTTP, so the transport closes the connection.
        }
        assertThat(RawHttp.request(node.http.port(), "GET /health HTTP/1.1").status())
                .isEqualTo(200);
    }

    private static void sendAndCheck(String head, byte[] body) throws IOException {
        requestCount++;
        try (RawHttp http = new RawHttp(node.http.port())) {
            http.send(head, body);
            http.finishSending();
            assertValidResponse(http.response(head.startsWith("HEAD")));
        } catch (EOFException | SocketException closedWithoutAnswer) {
            // Caused by a header that leaves HTTP/1.1, such as Upgrade, or by bytes after the end of the request.
            unanswered++;
            assertThat(RawHttp.request(node.http.port(), "GET /health HTTP/1.1").status())
                    .isEqualTo(200);
        }
    }

    private static void assertValidResponse(RawHttp.Response answer) {
        assertThat(DOCUMENTED).contains(answer.status());
        assertThat(answer.text())
                .doesNotContain("\tat ")
                .doesNotContain("java.")
                .doesNotContain("io.netty");
        if (answer.status() >= 400 && answer.body().length > 0) {
            assertThat(answer.json().get("status").intValue()).isEqualTo(answer.status());
            Reason.valueOf(answer.json().get("reason").textValue());
        }
    }

    private static String target(Inputs inputs) {
        String start = inputs.oneOf(
                "/",
                "/kv/",
                "/kv/a?",
                "/mapping?key=",
                "/batch?",
                "/nodes?",
                "/%2e%2e/",
                "",
                "*",
                "//",
                "/kv/a?consistency=");
        return start + inputs.string("%%%/&=+#?" + Inputs.characters('!', '~') + "\u00e9\u0000", 0, 60);
    }

    private static byte[] body(Inputs inputs) {
        return inputs.random().nextBoolean()
                ? inputs.bytes(0, 200)
                : String.join("", inputs.list(0, 20, () -> bodyPart(inputs))).getBytes(ISO_8859_1);
    }

    private static String bodyPart(Inputs inputs) {
        return inputs.oneOf(
                "{",
                "}",
                "[",
                "]",
                ":",
                ",",
                "\"value\"",
                "\"operations\"",
                "\"type\"",
                "\"PUT\"",
                "\"key\"",
                "\"a\"",
                "\"\\ud800\"",
                "1e999",
                "null",
                "true",
                "-",
                "\"context\"",
                "\"encoding\"",
                "\"base64\"",
                "5\r\n",
                "\r\n",
                "0\r\n\r\n",
                "ffffffffff\r\n");
    }

    private static String headerName(Inputs inputs) {
        return inputs.oneOf(
                "Accept",
                "Content-Type",
                "Content-Length",
                "Transfer-Encoding",
                "Content-Encoding",
                "Expect",
                "Connection",
                "Upgrade",
                "Host",
                "X-KV-Context",
                "X-Request-Id",
                "Range",
                "X");
    }

    private static String headerValue(Inputs inputs) {
        return inputs.oneOf(
                inputs.string(Inputs.characters(' ', '~'), 0, 40),
                inputs.string(Inputs.characters('\u0000', '\u00ff'), 0, 20),
                inputs.oneOf(
                        "close", "chunked", "100-continue", "gzip", "5", "-5", "h2c", "*/*;q=2", "application/json"));
    }
}
