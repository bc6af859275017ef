package io.kvcluster.operator.security;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.RequestConfigBuilder;
import io.kvcluster.proto.security.ServiceAccountIssuer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Reads the issuer and the public keys of ServiceAccount tokens from the API server. One instance serves all clusters.
 * Thread-safe.
 */
public final class ServiceAccountKeys {
    static final String DISCOVERY = "/.well-known/openid-configuration";

    /** Used instead of the discovery document's {@code jwks_uri}, which may name any host. */
    static final String JWKS = "/openid/v1/jwks";

    static final Duration INTERVAL = Duration.ofMinutes(1);

    /** Enough for about 100 RSA keys. The keys share a Secret with the access rules. */
    static final int MAX_BYTES = 64 * 1024;

    private static final int TIMEOUT_MILLIS = 5_000;
    private static final Set<String> PUBLIC_MEMBERS = Set.of("kty", "kid", "use", "alg", "n", "e", "crv", "x", "y");
    private static final ObjectMapper JSON = new ObjectMapper();

    /**
     * @param issuer the {@code iss} claim of the tokens
     * @param jwks a JSON Web Key Set; the same keys always give the same text
     */
    public record Keys(String issuer, String jwks) {
        /** Returns the settings for the nodes of one KvCluster. */
        public ServiceAccountIssuer forCluster(String namespace, String name) {
            return ServiceAccountIssuer.newBuilder()
                    .setIssuer(issuer)
                    .setAudience("kvcluster.io/" + namespace + "/" + name)
                    .setJwks(jwks)
                    .build();
        }
    }

    /**
     * @param keys the result of the last successful read
     * @param problem why the latest read failed; always present if there are no keys
     */
    public record Result(Optional<Keys> keys, Optional<String> problem) {}

    private static final class UnavailableException extends Exception {
        private static final long serialVersionUID = 1;

        UnavailableException(String path, String cause) {
            super("cannot read the signing keys of ServiceAccount tokens: " + path + " " + cause);
        }
    }

    private final KubernetesClient client;
    private final InstantSource clock;
    private Result latest = new Result(Optional.empty(), Optional.empty());
    private Optional<Instant> readAt = Optional.empty();

    public ServiceAccountKeys(KubernetesClient client, InstantSource clock) {
        // The client's retries would block reconciliations, and the next read follows in a minute.
        this.client = client.newClient(
                        new RequestConfigBuilder(client.getConfiguration().getRequestConfig())
                                .withRequestRetryBackoffLimit(0)
                                .withRequestTimeout(TIMEOUT_MILLIS)
                                .build())
                .adapt(KubernetesClient.class);
        this.clock = clock;
    }

    /** Returns the keys. At most once a minute, it first reads them again, which blocks for up to 10 seconds. */
    public synchronized Result current() {
        Instant now = clock.instant();
        if (readAt.filter(at -> Duration.between(at, now).abs().compareTo(INTERVAL) < 0)
                .isEmpty()) {
            readAt = Optional.of(now);
            try {
                latest = new Result(Optional.of(new Keys(issuer(), jwks())), Optional.empty());
            } catch (UnavailableException e) {
                latest = new Result(latest.keys(), Optional.ofNullable(e.getMessage()));
            }
        }
        return latest;
    }

    private String issuer() throws UnavailableException {
        JsonNode issuer = get(DISCOVERY).path("issuer");
        if (!issuer.isTextual() || issuer.asText().isBlank()) {
            throw new UnavailableException(DISCOVERY, "has no issuer");
        }
        return issuer.asText();
    }

    /** Sorts keys and members, so that API servers that list them differently do not cause new revisions. */
    private String jwks() throws UnavailableException {
        Set<String> keys = new TreeSet<>();
        for (JsonNode key : get(JWKS).path("keys")) {
            if (Set.of("RSA", "EC").contains(key.path("kty").asText())) {
                Map<String, JsonNode> members = new TreeMap<>();
                PUBLIC_MEMBERS.stream().filter(key::has).forEach(name -> members.put(name, key.get(name)));
                keys.add(JSON.createObjectNode().setAll(members).toString());
            }
        }
        if (keys.isEmpty()) {
            throw new UnavailableException(JWKS, "has no RSA or EC key");
        }
        return "{\"keys\":[" + String.join(",", keys) + "]}";
    }

    private JsonNode get(String path) throws UnavailableException {
        String body;
        try {
            body = client.raw(path);
        } catch (KubernetesClientException e) {
            throw new UnavailableException(
                    path,
                    switch (e.getCode()) {
                        case 403 ->
                            "is forbidden; bind the ClusterRole system:service-account-issuer-discovery to the operator's ServiceAccount";
                        case -1, 0 -> "did not respond";
                        default -> "returned HTTP status " + e.getCode();
                    });
        }
        if (body == null) {
            throw new UnavailableException(
                    path,
                    "does not exist; the API server needs a --service-account-issuer that is an https URL, and local mode has none");
        }
        if (body.getBytes(StandardCharsets.UTF_8).length > MAX_BYTES) {
            throw new UnavailableException(path, "is larger than the limit of " + MAX_BYTES + " bytes");
        }
        try {
            return JSON.readTree(body);
        } catch (JsonProcessingException _) {
            throw new UnavailableException(path, "is not JSON");
        }
    }
}
