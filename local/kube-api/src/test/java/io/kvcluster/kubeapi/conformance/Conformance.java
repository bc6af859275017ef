package io.kvcluster.kubeapi.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.kvcluster.kubeapi.WebhookServer;
import io.kvcluster.kubeapi.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.DynamicTest;

/**
 * Sends the requests in {@code table.yaml} to an embedded or real API server and records a verdict (a normalized
 * response) for each. A step with {@code controllers: only} requires a cluster with controllers. A step with {@code
 * controllers: too} runs with or without them, because controller steps depend on it.
 */
public final class Conformance {
    static final String NAMESPACE = "conf-kvcluster";
    private static final String WIDGETS = "/apis/conformance.kvcluster.io/v1/namespaces/" + NAMESPACE + "/widgets";

    private static final String WEBHOOKS = "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations";

    private final HttpClient http;
    private final String url;
    private final Map<String, String> saved = new HashMap<>(Map.of("ns", NAMESPACE));

    /** Selects the steps of the table to run. */
    public enum Steps {
        ALL,
        OF_THE_API_SERVER,
        OF_THE_CONTROLLERS;

        boolean include(JsonNode step) {
            String controllers = Json.text(step, "controllers");
            return switch (this) {
                case ALL -> true;
                case OF_THE_API_SERVER -> !controllers.equals("only");
                case OF_THE_CONTROLLERS -> !controllers.isEmpty();
            };
        }
    }

    /** @param webhook a webhook that the API server can reach */
    public Conformance(KubernetesClient client, WebhookServer webhook) throws IOException {
        saved.put("hook", webhook.host());
        saved.put("ca", webhook.caBundle());
        saved.put("nobody", unusedAddress(webhook.host().split(":")[0]));
        this.http = client.getHttpClient();
        this.url = client.getConfiguration().getMasterUrl().replaceAll("/$", "");
    }

    /** Returns {@code host:port} for an unused port on the given local address. */
    private static String unusedAddress(String address) throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(address))) {
            return address + ":" + socket.getLocalPort();
        }
    }

    static JsonNode resource(String name) throws IOException {
        try (InputStream in = Conformance.class.getResourceAsStream(name)) {
            byte[] text = in.readAllBytes();
            return name.endsWith(".json") ? Json.parse(text) : Json.parseYaml(text);
        }
    }

    /** Returns one test per selected step, which compares its verdict with the one recorded from Kubernetes 1.34.4. */
    public Stream<DynamicTest> compareWithRecorded(Steps steps) throws Exception {
        Map<String, JsonNode> verdicts = run(steps);
        assertThat(verdicts).as("steps of the table").isNotEmpty();
        JsonNode recorded = resource("recorded.json");
        return verdicts.entrySet().stream()
                .map(verdict -> DynamicTest.dynamicTest(
                        verdict.getKey(),
                        () -> assertThat(verdict.getValue().toPrettyString())
                                .isEqualTo(recorded.path(verdict.getKey()).toPrettyString())));
    }

    /** Runs the steps and returns their verdicts by step name, in table order. */
    Map<String, JsonNode> run(Steps steps) throws Exception {
        prepare();
        Map<String, JsonNode> verdicts = new LinkedHashMap<>();
        try {
            for (JsonNode step : resource("table.yaml")) {
                if (steps.include(step)) {
                    verdicts.put(Json.text(step, "name"), verdict(step));
                }
            }
        } finally {
            send("DELETE", "/api/v1/namespaces/" + NAMESPACE, "", "", "");
            send(
                    "DELETE",
                    "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/widgets.conformance.kvcluster.io",
                    "",
                    "",
                    "");
            send("DELETE", WEBHOOKS + "/" + NAMESPACE, "", "", "");
        }
        return verdicts;
    }

    private void prepare() throws Exception {
        String definition = resource("crd.yaml").toString();
        send("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", "application/json", "", definition);
        send("POST", "/api/v1/namespaces", "application/json", "", "{\"metadata\":{\"name\":\"" + NAMESPACE + "\"}}");
        Awaitility.await()
                .atMost(30, TimeUnit.SECONDS)
                .until(() -> send("GET", WIDGETS, "", "", "").code() == 200);
    }

    private HttpResponse<byte[]> send(String method, String path, String type, String accept, String body)
            throws Exception {
        HttpRequest request = http.newHttpRequestBuilder()
                .uri(url + path)
                .header("Accept", accept.isEmpty() ? "application/json" : accept)
                .header("User-Agent", "conformance/1")
                .method(method, type.isEmpty() ? "application/json" : type, body)
                .build();
        return http.sendAsync(request, byte[].class).get(30, TimeUnit.SECONDS);
    }

    private String expandVariables(String text) {
        String result = text;
        for (Map.Entry<String, String> variable : saved.entrySet()) {
            result = result.replace("${" + variable.getKey() + "}", variable.getValue());
        }
        return result;
    }

    private JsonNode verdict(JsonNode step) throws Exception {
        String path = expandVariables(Json.text(step, "path").replaceFirst("^W", WIDGETS));
        String body = step.has("body") ? expandVariables(withKind(step, path).toString()) : "";
        if (step.has("until")) {
            Awaitility.await()
                    .atMost(30, TimeUnit.SECONDS)
                    .until(() -> has(send(step, path, body), Json.text(step, "until")));
        }
        HttpResponse<byte[]> response = send(step, path, body);
        JsonNode answer = isJson(response) ? Json.parse(response.body()) : Json.object();
        ObjectNode verdict = Json.object().put("code", response.code());
        List<String> warnings = response.headers("Warning");
        if (!warnings.isEmpty() && response.code() < 300) {
            warnings.forEach(verdict.putArray("warnings")::add);
        }
        if (Json.text(answer, "status").equals("Failure")) {
            boolean codeOnly = step.path("compare").size() == 1;
            if (!codeOnly) {
                verdict.put("reason", Json.text(answer, "reason"));
            }
            if (!step.has("compare")) {
                verdict.put("message", normalizeMessage(Json.text(answer, "message")));
                verdict.set("causes", sortedCauses(Json.at(answer, "details", "causes")));
            }
        }
        if (step.has("categories")) {
            verdict.set("categories", categories(answer.path("resources"), step.path("categories")));
        }
        for (JsonNode pointer : step.path("show")) {
            verdict.set(pointer.asText(), comparableValue(answer.at(pointer.asText())));
        }
        step.path("save")
                .properties()
                .forEach(v ->
                        saved.put(v.getKey(), answer.at(v.getValue().asText()).asText()));
        step.path("same")
                .properties()
                .forEach(v -> verdict.put(
                        "same " + v.getKey(),
                        answer.at(v.getValue().asText()).asText().equals(saved.get(v.getKey()))));
        return sortedKeys(Json.parse(bytes(maskRunSpecificValues(verdict.toString()))));
    }

    private HttpResponse<byte[]> send(JsonNode step, String path, String body) throws Exception {
        return send(Json.text(step, "method"), path, Json.text(step, "type"), Json.text(step, "accept"), body);
    }

    private static boolean has(HttpResponse<byte[]> response, String pointer) throws IOException {
        return isJson(response) && !Json.parse(response.body()).at(pointer).isMissingNode();
    }

    /** Extracts the categories of the named resources from an APIResourceList. */
    private static ObjectNode categories(JsonNode resources, JsonNode names) {
        ObjectNode found = Json.object();
        for (JsonNode name : names) {
            for (JsonNode resource : resources) {
                if (resource.path("name").equals(name)) {
                    found.set(name.asText(), comparableValue(resource.path("categories")));
                }
            }
        }
        return found;
    }

    private static boolean isJson(HttpResponse<byte[]> response) {
        return response.headers("Content-Type").stream().anyMatch(t -> t.contains("json"));
    }

    private static JsonNode withKind(JsonNode step, String path) {
        if (step.path("body") instanceof ObjectNode body
                && Json.text(step, "method").matches("POST|PUT")
                && !body.has("kind")) {
            ObjectNode complete = body.deepCopy();
            String kind = path.contains("/scale")
                    ? "autoscaling/v1 Scale"
                    : path.contains("/configmaps")
                            ? "v1 ConfigMap"
                            : path.contains("/secrets")
                                    ? "v1 Secret"
                                    : path.contains("/services")
                                            ? "v1 Service"
                                            : path.contains("/persistentvolumeclaims")
                                                    ? "v1 PersistentVolumeClaim"
                                                    : path.contains("/statefulsets")
                                                            ? "apps/v1 StatefulSet"
                                                            : path.contains("/leases")
                                                                    ? "coordination.k8s.io/v1 Lease"
                                                                    : path.contains("/events")
                                                                            ? "v1 Event"
                                                                            : "conformance.kvcluster.io/v1 Widget";
            complete.put("apiVersion", kind.split(" ")[0]).put("kind", kind.split(" ")[1]);
            return complete;
        }
        return step.path("body");
    }

    /** Masks the parts of a message that vary between runs: UIDs, resource versions and the order of causes. */
    private static String normalizeMessage(String message) {
        return message.replaceAll("[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}", "UID")
                .replaceAll("record \\(\\d+\\)", "record (N)")
                .replaceAll("(?s)is invalid: \\[.*", "is invalid: [see causes]");
    }

    /** Masks the addresses of this run and pod template hashes, which differ between servers. */
    private String maskRunSpecificValues(String text) {
        return text.replaceAll("(z{9,})-[0-9a-z]{5,}", "$1-HASH")
                .replace(saved.get("hook"), "HOOK")
                .replace(saved.get("nobody"), "NOBODY");
    }

    /** Sorts the causes, because the real API server lists them in hash map order. */
    private static ArrayNode sortedCauses(JsonNode causes) {
        ArrayNode sorted = Json.array();
        java.util.stream.StreamSupport.stream(causes.spliterator(), false)
                .distinct()
                .sorted(java.util.Comparator.comparing(JsonNode::toString))
                .forEach(sorted::add);
        return sorted;
    }

    private static JsonNode sortedKeys(JsonNode value) {
        if (value instanceof ObjectNode object) {
            ObjectNode sorted = Json.object();
            object.properties().stream()
                    .sorted(Map.Entry.comparingByKey())
                    .forEach(field -> sorted.set(field.getKey(), sortedKeys(field.getValue())));
            return sorted;
        }
        if (value instanceof ArrayNode list) {
            ArrayNode sorted = Json.array();
            list.forEach(item -> sorted.add(sortedKeys(item)));
            return sorted;
        }
        return value;
    }

    private static JsonNode comparableValue(JsonNode value) {
        if (value instanceof ArrayNode list && !list.isEmpty() && list.get(0).has("fieldsV1")) {
            java.util.TreeMap<String, JsonNode> entries = new java.util.TreeMap<>();
            for (JsonNode entry : list) {
                if (Json.text(entry, "manager").equals("kube-controller-manager")) {
                    continue;
                }
                entries.put(
                        Json.text(entry, "manager") + " " + Json.text(entry, "operation") + " "
                                + Json.text(entry, "subresource"),
                        entry.path("fieldsV1"));
            }
            return Json.tree(entries);
        }
        return value.isMissingNode() ? Json.object().put("absent", true) : value;
    }

    static String text(Map<String, JsonNode> verdicts) {
        ObjectNode all = Json.object();
        verdicts.forEach(all::set);
        return Json.pretty(all) + "\n";
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
