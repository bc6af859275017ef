package io.kvcluster.node.rpc.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.ValueType;
import io.kvcluster.node.command.WatchEvent;
import io.kvcluster.node.rpc.HealthView;
import io.kvcluster.node.rpc.MapHandler;
import io.kvcluster.node.rpc.RpcFixture;
import io.kvcluster.node.wire.Levels;
import io.kvcluster.proto.admin.NodeStatus;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.Permission;
import io.kvcluster.security.SecurityVolume;
import io.kvcluster.security.Token;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the OpenAPI document matches the server in every path, parameter, status, reason and body. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OpenApiTest {
    private static final byte[] NOTHING = new byte[0];
    private static final List<String> OPERATIONS = List.of(
            "GET /kv/{key}",
            "PUT /kv/{key}",
            "DELETE /kv/{key}",
            "POST /batch",
            "POST /txn",
            "POST /increment/{key}",
            "GET /read/{key}",
            "GET /kv",
            "POST /write",
            "PUT /kv");

    private RpcFixture node;
    private OpenApiDocument document;

    @BeforeAll
    void start() throws Exception {
        node = new RpcFixture(RpcFixture.LONG_TIMEOUT_LIMITS);
    }

    @AfterAll
    void stop() throws Exception {
        node.close();
    }

    @BeforeEach
    void fetchDocument() throws IOException {
        node.reset();
        node.watcher.onOpen(sink -> {
            sink.accept(new WatchEvent.Synced("token"));
            sink.fail(new Outcome.NotApplied(Reason.SHUTTING_DOWN, true, "stopping"));
        });
        RawHttp.Response served = request("GET /openapi", "");
        document = new OpenApiDocument(served.json());
        assertThat(served.status()).isEqualTo(200);
        assertThat(document.root().get("openapi").textValue()).startsWith("3.1.");
    }

    @Test
    void pathsAndMethodsMatchTheServersEndpointList() throws IOException {
        List<String> routes = StreamSupport.stream(
                        request("GET /", "").json().get("endpoints").spliterator(), false)
                .map(each ->
                        each.get("method").textValue() + " " + each.get("path").textValue())
                .sorted()
                .toList();
        assertThat(document.operations().keySet()).containsExactlyElementsOf(routes);
    }

    @Test
    void operationIdsAreUniqueAndEveryReferenceResolves() {
        assertThat(document.operations().values().stream()
                        .map(operation -> operation.get("operationId").textValue()))
                .doesNotHaveDuplicates();
        document.root().findParents("$ref").forEach(document::resolve);
        var meta = SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12)
                .getSchema(com.networknt.schema.SchemaLocation.of("https://json-schema.org/draft/2020-12/schema"));
        document.root()
                .get("components")
                .get("schemas")
                .properties()
                .forEach(schema -> assertThat(meta.validate(schema.getValue()))
                        .as(schema.getKey())
                        .isEmpty());
    }

    /** The server's error for an unknown parameter lists the supported parameters. */
    @Test
    void queryParametersAreExactlyThoseThatTheServerKnows() throws IOException {
        for (String operation : document.operations().keySet()) {
            JsonNode refusal = request(requestLine(operation) + "?nonsense=1", body(operation))
                    .json();
            String known = refusal.get("limit").textValue();
            TreeSet<String> documented = new TreeSet<>();
            document.parameters(operation, "query")
                    .forEach(parameter -> documented.add(parameter.get("name").textValue()));
            TreeSet<String> served = new TreeSet<>(known.equals("none") ? List.of() : List.of(known.split(", ")));
            assertThat(documented).as(operation).isEqualTo(served);
        }
    }

    @Test
    void examplesOfParametersFitTheirSchemasAndAreAcceptedByTheServer() throws IOException {
        for (String operation : document.operations().keySet()) {
            for (JsonNode parameter : document.parameters(operation, "query")) {
                String name = parameter.get("name").textValue();
                document.assertMatchesSchema(parameter.get("schema"), parameter.get("example"));
                String given = name + "=" + parameter.get("example").asText();
                String required = requiredQuery(operation);
                boolean replacesRequired = required.startsWith(name + "=") || name.equals("prefix");
                String query = required.isEmpty() || replacesRequired ? given : required + "&" + given;
                RawHttp.Response answer = request(requestLine(operation) + "?" + query, body(operation));
                document.assertDescribes(operation, answer);
                assertThat(answer.status()).as(operation + " " + given).isIn(200, 404, 501);
            }
            for (JsonNode header : document.parameters(operation, "header")) {
                document.assertMatchesSchema(header.get("schema"), header.get("example"));
                String name = header.get("name").textValue();
                String required = name.equals("Idempotency-First-Attempt") ? "Idempotency-Key: a\r\n" : "";
                RawHttp.Response answer = requestWithHeader(
                        requestLineWithQuery(operation),
                        required + name + ": " + header.get("example").textValue(),
                        body(operation));
                document.assertDescribes(operation, answer);
                assertThat(answer.status()).as(operation).isIn(200, 404);
            }
        }
    }

    @Test
    void parametersThatTheServerRefusesDoNotFitTheirSchemas() throws IOException {
        Map<String, String> wrong = Map.of(
                "consistency",
                "sometimes",
                "timeout",
                "soon",
                "keyEncoding",
                "hex",
                "if-version",
                "-1",
                "ttl",
                "forever");
        for (JsonNode parameter : document.parameters("PUT /kv/{key}", "query")) {
            String name = parameter.get("name").textValue();
            String value = wrong.get(name);
            assertThat(document.accepts(parameter.get("schema"), HttpJson.MAPPER.valueToTree(value)))
                    .as(name)
                    .isFalse();
            RawHttp.Response refused = request("PUT /kv/a?" + name + "=" + value, "{\"value\":\"v\"}");
            assertThat(refused.status()).as(name).isEqualTo(400);
        }
    }

    @Test
    void levelsAndReasonsMatchTheEnums() {
        JsonNode schemas = document.root().get("components").get("schemas");
        assertThat(HttpJson.MAPPER.convertValue(schemas.get("Consistency").get("enum"), String[].class))
                .containsExactlyInAnyOrder(Arrays.stream(ConsistencyLevel.values())
                        .map(Levels::name)
                        .toArray(String[]::new));
        assertThat(HttpJson.MAPPER.convertValue(schemas.get("Reason").get("enum"), String[].class))
                .containsExactlyInAnyOrder(
                        Arrays.stream(Reason.values()).map(Reason::name).toArray(String[]::new));
    }

    @Test
    void examplesOfBodiesFitTheirSchemasAndAreAcceptedByTheServer() throws IOException {
        for (Map.Entry<String, JsonNode> operation : document.operations().entrySet()) {
            JsonNode json =
                    operation.getValue().path("requestBody").path("content").path("application/json");
            for (JsonNode example : json.path("examples")) {
                document.assertMatchesSchema(json.get("schema"), example.get("value"));
                RawHttp.Response answer = request(
                        requestLine(operation.getKey()), example.get("value").toString());
                document.assertDescribes(operation.getKey(), answer);
            }
        }
    }

    @Test
    void everyResponseIsDocumentedAndEveryDocumentedStatusOccurs(@TempDir Path directory) throws Exception {
        checkRejectedCallers(directory);
        checkSuccesses();
        checkInvalidRequests();
        checkFailureReasons();
        checkNodeStates();
        assertThat(document.unobservedResponses()).isEmpty();
    }

    /** Also checks that exactly the operations without security requirements serve anonymous callers. */
    private void checkRejectedCallers(Path directory) throws Exception {
        Token token = Token.generate();
        SecurityVolume volume = SecureHttpFixture.volume(
                ClientAuthMode.REQUIRED,
                SecureHttpFixture.user("replica", token, Permission.REPLICATE).build());
        try (SecureHttpFixture secure = new SecureHttpFixture(directory, volume)) {
            for (String operation : document.operations().keySet()) {
                String line = requestLineWithQuery(operation);
                RawHttp.Response anonymous = secure.request(SecureHttpFixture.TLS, line, "", body(operation));
                assertThat(anonymous.status())
                        .as(operation)
                        .isEqualTo(document.operations().get(operation).has("security") ? 200 : 401);
                document.assertDescribes(operation, anonymous);
                document.assertDescribes(operation, secure.request(null, line, "", body(operation)));
                document.assertDescribes(
                        operation,
                        secure.request(SecureHttpFixture.TLS, line, SecureHttpFixture.bearer(token), body(operation)));
            }
            HttpServer probes = HttpServer.startProbesOnly(
                    SecureHttpFixture.FREE_PORT,
                    secure.loops(),
                    secure.backend,
                    RpcFixture.CLOCK,
                    RpcFixture.LONG_TIMEOUT_LIMITS);
            try {
                document.assertDescribes("GET /status", RawHttp.request(probes.port(), "GET /status HTTP/1.1"));
            } finally {
                probes.close();
            }
        }
    }

    private void checkSuccesses() throws IOException {
        for (String operation : document.operations().keySet()) {
            document.assertDescribes(operation, request(requestLineWithQuery(operation), body(operation)));
        }
        document.assertDescribes("GET /kv", request("GET /kv?key=a", ""));
        document.assertDescribes("GET /read/{key}", request("GET /read/a", ""));
        document.assertDescribes("GET /keys", request("GET /keys?partition=1", ""));
        document.assertDescribes("GET /mapping", request("GET /mapping?key=_w&keyEncoding=base64url", ""));
        node.moving = true;
        document.assertDescribes("GET /mapping", request("GET /mapping?key=a", ""));
        document.assertDescribes(
                "PUT /kv/{key}",
                request("PUT /kv/_w?keyEncoding=base64url", "{\"value\":\"/w==\",\"encoding\":\"base64\"}"));
        document.assertDescribes("GET /kv/{key}", request("GET /kv/_w?keyEncoding=base64url", ""));
        document.assertDescribes("GET /keys", request("GET /keys?partition=0", ""));
        document.assertDescribes("GET /kv/{key}", request("GET /kv/nothing", ""));
        document.assertDescribes(
                "POST /batch",
                request(
                        "POST /batch",
                        "{\"operations\":[{\"type\":\"GET\",\"key\":\"nothing\"},{\"type\":\"PUT\",\"key\":\"k\",\"value\":\"v\"}]}"));
        List<Outcome.Version> siblings = List.of(
                new Outcome.Version(3, NOTHING, true),
                new Outcome.Version(2, new byte[] {1, 'm'}, 0, 2, false, 1_893_456_000_000L, ValueType.SET),
                new Outcome.Version(1, new byte[] {-1}, false));
        node.store.respondWith(new Outcome.Read(siblings, new byte[] {1}, MapHandler.SERVING_INFO));
        document.assertDescribes("GET /kv/{key}", request("GET /kv/a", ""));
        document.assertDescribes("GET /keys", request("GET /keys?values=true", ""));
        RawHttp.Response bytes = requestWithHeader("GET /kv/a", "Accept: application/octet-stream", "");
        document.assertDescribes("GET /kv/{key}", bytes);
        assertThat(bytes.headers()).containsKeys(headers());
        node.store.reset();
    }

    private String[] headers() {
        List<String> names = new java.util.ArrayList<>();
        document.operations()
                .get("GET /kv/{key}")
                .at("/responses/200/headers")
                .fieldNames()
                .forEachRemaining(names::add);
        return names.toArray(String[]::new);
    }

    /** Checks the responses to all cases of {@link HttpBadInputTest}, and to invalid input on each operation. */
    private void checkInvalidRequests() throws IOException {
        for (HttpBadInputTest.Bad bad : HttpBadInputTest.table().toList()) {
            RawHttp.Response answer = RawHttp.request(node.http.port(), bad.head(), bad.body());
            document.assertMatchesSchema(document.root().at("/components/schemas/Problem"), answer.json());
            String[] line = bad.head().split("[ ?]", 3);
            String operation = line[0] + " " + line[1].replaceFirst("^/(kv|increment)/.*", "/$1/{key}");
            if (document.operations().containsKey(operation) && answer.status() != 431 && answer.status() != 414) {
                document.assertDescribes(operation, answer);
            }
        }
        for (String operation : List.of("PUT /kv/{key}", "POST /batch", "POST /txn", "POST /write", "PUT /kv")) {
            document.assertDescribes(
                    operation, requestWithHeader(requestLine(operation), "Content-Encoding: gzip", body(operation)));
        }
        for (String operation : document.operations().keySet()) {
            document.assertDescribes(operation, request(requestLine(operation) + "?nonsense=1", body(operation)));
            document.assertDescribes(
                    operation,
                    requestWithHeader(requestLine(operation), "Origin: https://evil.example", body(operation)));
        }
    }

    private void checkFailureReasons() throws IOException {
        for (Reason reason : Reason.values()) {
            for (String operation : OPERATIONS) {
                node.store.respondWith(new Outcome.NotApplied(reason, true, "no"));
                boolean aboutTheRequest = reason.ordinal() < Reason.NOT_BUILT.ordinal();
                if (!aboutTheRequest && canOccur(reason, operation)) {
                    document.assertDescribes(operation, request(requestLineWithQuery(operation), body(operation)));
                }
                node.store.respondWith(new Outcome.Unknown(reason, "who knows"));
                document.assertDescribes(operation, request(requestLineWithQuery(operation), body(operation)));
            }
        }
        node.store.respondWith(new Outcome.NotApplied(Reason.IDEMPOTENCY_KEY_REUSED, false, "no"));
        for (String operation : List.of("POST /txn", "POST /increment/{key}", "PUT /kv/{key}", "DELETE /kv/{key}")) {
            document.assertDescribes(
                    operation,
                    requestWithHeader(requestLineWithQuery(operation), "Idempotency-Key: a", body(operation)));
        }
        node.store.respondWith(new Outcome.Unknown(Reason.INTERNAL, "who knows"));
        node.store.values.put(Key.of(new byte[] {'a'}), NOTHING);
        document.assertDescribes("GET /keys", request("GET /keys?values=true", ""));
        for (Reason reason : List.of(Reason.HISTORY_GONE, Reason.NOT_BUILT, Reason.NO_RING)) {
            node.watcher.onOpen(sink -> sink.fail(new Outcome.NotApplied(reason, false, "no")));
            document.assertDescribes("GET /watch", request("GET /watch?key=a", ""));
        }
        node.store.reset();
    }

    private static boolean canOccur(Reason reason, String operation) {
        boolean txn = operation.equals("POST /txn") || operation.equals("POST /increment/{key}");
        return switch (reason) {
            case HISTORY_GONE, IDEMPOTENCY_KEY_EXPIRED -> false;
            case VERSION_MISMATCH -> !txn && !operation.startsWith("GET");
            case NOT_FOUND, NOT_A_REPLICA -> !txn;
            case CONDITION_FAILED -> operation.equals("POST /txn");
            case NOT_AN_INTEGER, INTEGER_OUT_OF_RANGE -> txn;
            default -> true;
        };
    }

    /** Checks the responses of a node that has no ring, has failed or is overloaded. */
    private void checkNodeStates() throws Exception {
        node.hasRing = false;
        document.assertDescribes("GET /ring", request("GET /ring", ""));
        document.assertDescribes("GET /mapping", request("GET /mapping?key=a", ""));
        document.assertDescribes("GET /nodes", request("GET /nodes", ""));
        node.health = new HealthView.Health(NodeStatus.Phase.FAILED, "the disk");
        for (String path : List.of("/health", "/health/live", "/health/ready")) {
            document.assertDescribes("GET " + path, request("GET " + path, ""));
        }
        try (RpcFixture full = new RpcFixture(RpcFixture.limits(1, Duration.ofSeconds(10)));
                RawHttp waiting = new RawHttp(full.http.port())) {
            full.store.handleWith((_, _) -> {});
            waiting.send("GET /kv/a HTTP/1.1", NOTHING);
            await().until(() -> full.http.inFlightRequests() == 1);
            for (String operation : document.operations().keySet()) {
                if (!HttpRoutes.isMonitoringPath(operation.substring(operation.indexOf('/')))) {
                    document.assertDescribes(
                            operation,
                            RawHttp.request(full.http.port(), head(requestLine(operation), "", body(operation))));
                }
            }
        }
    }

    private static String requestLine(String operation) {
        return operation.replace("{key}", operation.contains("/increment/") ? "count" : "a");
    }

    private static String requestLineWithQuery(String operation) {
        return requestLine(operation) + (requiredQuery(operation).isEmpty() ? "" : "?" + requiredQuery(operation));
    }

    private static String requiredQuery(String operation) {
        return switch (operation) {
            case "GET /mapping", "GET /kv", "GET /watch" -> "key=a";
            default -> "";
        };
    }

    private static String body(String operation) {
        return switch (operation) {
            case "PUT /kv/{key}" -> "{\"value\":\"v\"}";
            case "POST /write", "PUT /kv" -> "{\"key\":\"a\",\"value\":\"v\"}";
            case "POST /batch", "POST /txn" -> "{\"operations\":[{\"type\":\"PUT\",\"key\":\"a\",\"value\":\"v\"}]}";
            default -> "";
        };
    }

    private RawHttp.Response request(String call, String body) throws IOException {
        return RawHttp.request(node.http.port(), head(call, "", body), body.getBytes(UTF_8));
    }

    private RawHttp.Response requestWithHeader(String call, String header, String body) throws IOException {
        return RawHttp.request(node.http.port(), head(call, "\r\n" + header, body), body.getBytes(UTF_8));
    }

    private static String head(String call, String header, String body) {
        String length = body.isEmpty() ? "" : "\r\nContent-Length: " + body.getBytes(UTF_8).length;
        return call + " HTTP/1.1" + header + length;
    }
}
