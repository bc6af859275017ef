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
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** A client of the operator's HTTP API. The operator's error messages are passed on unchanged. */
final class OperatorHttp {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** One token, or one for each address, separated by commas. Other users could read an option in the process list. */
    private static final String TOKENS = "KV_OPERATOR_TOKEN";

    private final Address operator;
    private final String token;

    private OperatorHttp(Address operator, String token) {
        this.operator = operator;
        this.token = token;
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
        List<String> tokens = tokens(addresses.size());
        for (int i = 0; i < addresses.size(); i++) {
            try {
                return new OperatorHttp(Address.parse(addresses.get(i), 8080), tokens.get(i)).get(path, query);
            } catch (CommandFailure e) {
                if (e.exitCode() == ExitCode.USAGE) {
                    throw e;
                }
                errors.add(String.valueOf(e.getMessage()));
            }
        }
        throw new CommandFailure(ExitCode.FAILED, String.join("\nkv: ", errors));
    }

    private static List<String> tokens(int addresses) {
        String text = System.getenv().getOrDefault(TOKENS, "").strip();
        List<String> tokens = List.of(text.split(",", -1));
        if (!text.matches("[!-~]*") || (tokens.size() != 1 && tokens.size() != addresses)) {
            throw new IllegalArgumentException(
                    "$" + TOKENS + " must be one token, or one for each address of --operator, separated by commas");
        }
        return tokens.size() == 1 ? Collections.nCopies(addresses, text) : tokens;
    }

    private JsonNode get(String path, Map<String, String> query) throws InterruptedException {
        String queryString = query.entrySet().stream()
                .map(entry -> entry.getKey() + "=" + URLEncoder.encode(entry.getValue(), StandardCharsets.UTF_8))
                .collect(Collectors.joining("&"));
        URI uri = URI.create("http://" + operator + path + (queryString.isEmpty() ? "" : "?" + queryString));
        HttpRequest.Builder request = HttpRequest.newBuilder(uri).timeout(TIMEOUT);
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        try (HttpClient http = HttpClient.newBuilder().connectTimeout(TIMEOUT).build()) {
            HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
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
