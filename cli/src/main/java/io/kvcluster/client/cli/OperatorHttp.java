package io.kvcluster.client.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.kvcluster.client.Address;
import io.kvcluster.client.NetworkErrors;
import io.kvcluster.client.cli.Errors.CommandFailure;
import io.kvcluster.client.cli.common.ExitCode;
import io.kvcluster.client.cli.common.Output;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** A client of the operator's HTTP API. The operator's error messages are passed on unchanged. */
final class OperatorHttp {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Address operator;

    private OperatorHttp(Address operator) {
        this.operator = operator;
    }

    /**
     * Returns the first successful response. A standby, or the operator of other namespaces, responds with an error.
     *
     * @param addresses each is {@code HOST:PORT}, or a host alone for port 8080
     * @throws IllegalArgumentException if an address is invalid
     */
    static JsonNode getFromAny(List<String> addresses, String path, Map<String, String> query)
            throws InterruptedException {
        Set<String> errors = new LinkedHashSet<>();
        for (String address : addresses) {
            try {
                return new OperatorHttp(Address.parse(address, 8080)).get(path, query);
            } catch (CommandFailure e) {
                if (e.exitCode() == ExitCode.USAGE) {
                    throw e;
                }
                errors.add(String.valueOf(e.getMessage()));
            }
        }
        throw new CommandFailure(ExitCode.FAILED, String.join("\nkv: ", errors));
    }

    private JsonNode get(String path, Map<String, String> query) throws InterruptedException {
        String queryString = query.entrySet().stream()
                .map(entry -> entry.getKey() + "=" + URLEncoder.encode(entry.getValue(), StandardCharsets.UTF_8))
                .collect(Collectors.joining("&"));
        URI uri = URI.create("http://" + operator + path + (queryString.isEmpty() ? "" : "?" + queryString));
        HttpRequest request = HttpRequest.newBuilder(uri).timeout(TIMEOUT).GET().build();
        try (HttpClient http = HttpClient.newBuilder().connectTimeout(TIMEOUT).build()) {
            HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
            JsonNode body = parsed(response);
            if (response.statusCode() == HttpURLConnection.HTTP_OK) {
                return body;
            }
            throw new CommandFailure(
                    response.statusCode() == HttpURLConnection.HTTP_BAD_REQUEST ? ExitCode.USAGE : ExitCode.FAILED,
                    body.path("detail").asText("the operator returned HTTP " + response.statusCode()));
        } catch (IOException e) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    "no response from the operator at " + operator + ": " + NetworkErrors.describe(e)
                            + "; set its address with --operator or $KV_OPERATOR");
        }
    }

    private JsonNode parsed(HttpResponse<String> response) {
        try {
            return Output.JSON.readTree(response.body());
        } catch (JsonProcessingException e) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    "the server at " + operator + " is not a kvcluster operator: HTTP " + response.statusCode());
        }
    }
}
