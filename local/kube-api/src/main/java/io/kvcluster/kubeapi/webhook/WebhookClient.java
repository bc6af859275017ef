package io.kvcluster.kubeapi.webhook;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.kvcluster.kubeapi.json.Json;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Base64;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** HTTPS client for one webhook URL and its CA bundle. Thread-safe; the connection is reused between calls. */
final class WebhookClient {
    private final String url;
    private final String caBundle;
    private final Duration timeout;
    private @Nullable HttpClient client;

    /** @param caBundle Base64-encoded PEM certificates; if empty, the JDK's default trust store is used */
    WebhookClient(String url, String caBundle, Duration timeout) {
        this.url = url + "?timeout=" + timeout.toSeconds() + "s";
        this.caBundle = caBundle;
        this.timeout = timeout;
    }

    JsonNode post(JsonNode body) throws CallFailedException {
        try {
            HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                    .timeout(timeout)
                    .header("Content-Type", "application/json")
                    .header("Accept", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofByteArray(Json.write(body)))
                    .build();
            HttpResponse<byte[]> response = client().send(request, HttpResponse.BodyHandlers.ofByteArray());
            if (response.statusCode() != 200) {
                throw new CallFailedException("failed to call webhook: " + describe(response));
            }
            return Json.parse(response.body());
        } catch (JsonProcessingException e) {
            throw new CallFailedException(
                    "failed to call webhook: the response is not valid JSON: " + e.getOriginalMessage());
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw new CallFailedException("failed to call webhook: Post \"" + url + "\": " + describe(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CallFailedException("failed to call webhook: Post \"" + url + "\": context canceled");
        }
    }

    private synchronized HttpClient client() throws IOException, GeneralSecurityException {
        HttpClient known = client;
        if (known == null) {
            HttpClient.Builder builder =
                    HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(timeout);
            known = (caBundle.isEmpty() ? builder : builder.sslContext(sslContextFor(caBundle))).build();
            client = known;
        }
        return known;
    }

    private static SSLContext sslContextFor(String caBundle) throws IOException, GeneralSecurityException {
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        InputStream pem = new ByteArrayInputStream(Base64.getDecoder().decode(caBundle));
        for (Certificate certificate : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
            trusted.setCertificateEntry(String.valueOf(trusted.size()), certificate);
        }
        TrustManagerFactory managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        managers.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, managers.getTrustManagers(), null);
        return context;
    }

    private static String describe(HttpResponse<byte[]> response) {
        if (response.statusCode() == 404) {
            return "the server could not find the requested resource";
        }
        return response.statusCode() < 500
                ? "the server rejected our request for an unknown reason"
                : "an error on the server (\""
                        + new String(response.body(), StandardCharsets.UTF_8)
                                .strip()
                                .replace("\"", "\\\"")
                        + "\") has prevented the request from succeeding";
    }

    private String describe(Exception e) {
        return switch (e) {
            case HttpTimeoutException _ -> "context deadline exceeded";
            case ConnectException _ -> "dial tcp " + URI.create(url).getAuthority() + ": connect: connection refused";
            case SSLException _ -> "tls: failed to verify certificate: " + e.getMessage();
            default -> String.valueOf(e.getMessage());
        };
    }
}
