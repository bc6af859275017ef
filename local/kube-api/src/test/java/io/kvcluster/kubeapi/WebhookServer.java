package io.kvcluster.kubeapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.MutatingWebhookConfiguration;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.kubeapi.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/**
 * A mutating webhook with a self-signed certificate. {@code /mark} adds a label, overwrites the key {@code k} of a
 * ConfigMap and redirects the pod template's image to a mirror. {@code /deny} denies the request, and {@code /broken}
 * responds with HTTP 500.
 */
public final class WebhookServer implements AutoCloseable {
    private static final String PASSWORD = "password";
    private static final String IMAGE = "/spec/template/spec/containers/0/image";
    private static final String MIRROR = "mirror.example.com/";

    private final HttpsServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final String caCertificatePem;
    private final AtomicLong requests = new AtomicLong();
    private volatile Runnable beforeResponse = () -> {};

    private WebhookServer(HttpsServer server, String caCertificatePem) {
        this.server = server;
        this.caCertificatePem = caCertificatePem;
        server.setExecutor(threads);
        server.createContext("/", this::handle);
        server.start();
    }

    /**
     * Generates a certificate and starts the webhook on a free port.
     *
     * @param address a local IP address that the API server can reach
     */
    public static WebhookServer start(Path folder, String address) throws Exception {
        Path keys = folder.resolve("webhook.p12");
        Process keytool = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "keytool")
                                .toString(),
                        "-genkeypair",
                        "-alias",
                        "webhook",
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=webhook",
                        "-ext",
                        "san=ip:" + address,
                        "-storetype",
                        "PKCS12",
                        "-keystore",
                        keys.toString(),
                        "-storepass",
                        PASSWORD)
                .inheritIO()
                .start();
        if (!keytool.waitFor(60, TimeUnit.SECONDS) || keytool.exitValue() != 0) {
            throw new IOException("keytool made no certificate");
        }
        KeyStore store = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(keys)) {
            store.load(in, PASSWORD.toCharArray());
        }
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.getByName(address), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(context(store)));
        return new WebhookServer(server, pem(store));
    }

    private static SSLContext context(KeyStore store) throws GeneralSecurityException {
        KeyManagerFactory managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        managers.init(store, PASSWORD.toCharArray());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(managers.getKeyManagers(), null, null);
        return context;
    }

    private static String pem(KeyStore store) throws GeneralSecurityException {
        String body = Base64.getMimeEncoder(64, new byte[] {'\n'})
                .encodeToString(store.getCertificate("webhook").getEncoded());
        return "-----BEGIN CERTIFICATE-----\n" + body + "\n-----END CERTIFICATE-----\n";
    }

    /** Returns a configuration that sends every create and update of the given resources to {@code /mark}. */
    public MutatingWebhookConfiguration markConfiguration(String groups, String resources) {
        return Serialization.unmarshal(
                """
                apiVersion: admissionregistration.k8s.io/v1
                kind: MutatingWebhookConfiguration
                metadata: {name: mark}
                webhooks:
                - name: mark.example.com
                  clientConfig: {url: "https://%s/mark", caBundle: %s}
                  admissionReviewVersions: [v1]
                  sideEffects: None
                  rules:
                  - {apiGroups: %s, apiVersions: [v1], resources: %s, operations: [CREATE, UPDATE]}
                """.formatted(host(), caBundle(), groups, resources), MutatingWebhookConfiguration.class);
    }

    /** Returns the address as {@code host:port}. */
    public String host() {
        return server.getAddress().getAddress().getHostAddress() + ":"
                + server.getAddress().getPort();
    }

    /** Returns the value for {@code clientConfig.caBundle}. */
    public String caBundle() {
        return Base64.getEncoder().encodeToString(caCertificatePem.getBytes(StandardCharsets.US_ASCII));
    }

    /** Number of requests so far. */
    public long requests() {
        return requests.get();
    }

    /** Sets an action to run before each response. */
    void beforeResponse(Runnable action) {
        beforeResponse = action;
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            JsonNode request =
                    Json.parse(exchange.getRequestBody().readAllBytes()).path("request");
            requests.incrementAndGet();
            beforeResponse.run();
            String path = exchange.getRequestURI().getPath();
            byte[] body = path.equals("/broken")
                    ? "out of order".getBytes(StandardCharsets.UTF_8)
                    : Json.write(review(request, path));
            exchange.getResponseHeaders()
                    .set("Content-Type", path.equals("/broken") ? "text/plain" : "application/json");
            exchange.sendResponseHeaders(path.equals("/broken") ? 500 : 200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private static ObjectNode review(JsonNode request, String path) {
        ObjectNode review =
                Json.object().put("apiVersion", "admission.k8s.io/v1").put("kind", "AdmissionReview");
        ObjectNode response = review.putObject("response").put("uid", Json.text(request, "uid"));
        if (path.equals("/deny")) {
            response.put("allowed", false)
                    .putObject("status")
                    .put("message", "not here")
                    .put("code", 403);
            return review;
        }
        response.put("allowed", true).put("patchType", "JSONPatch").put("patch", Json.write(markPatch(request)));
        return review;
    }

    private static JsonNode markPatch(JsonNode request) {
        var patch = Json.array();
        if (Json.at(request, "object", "metadata", "labels").isMissingNode()) {
            patch.addObject().put("op", "add").put("path", "/metadata/labels").putObject("value");
        }
        patch.addObject()
                .put("op", "add")
                .put("path", "/metadata/labels/marked")
                .put("value", "yes");
        if (Json.at(request, "object", "data").has("k")) {
            patch.addObject().put("op", "replace").put("path", "/data/k").put("value", "changed");
        }
        String image = request.at("/object" + IMAGE).asText();
        if (!image.isEmpty() && !image.startsWith(MIRROR)) {
            patch.addObject().put("op", "replace").put("path", IMAGE).put("value", MIRROR + image);
        }
        return patch;
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
