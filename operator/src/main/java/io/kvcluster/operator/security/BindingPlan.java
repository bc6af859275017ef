package io.kvcluster.operator.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.operator.resources.Ports;
import io.kvcluster.security.Credentials;
import io.kvcluster.security.TlsNames;
import io.kvcluster.security.Token;
import java.net.URLEncoder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Plans a Secret that an access rule names, if it is absent or the cluster owns it. The Secret is a credentials
 * directory, and has the entries of the Service Binding specification. Keys that other programs add are kept.
 */
final class BindingPlan {
    private static final String REDIS_PORT = "redis-port";
    private static final String REDIS_URL = "redis-url";
    private static final String PLAINTEXT_URI = "plaintext-uri";
    private static final String PLAINTEXT_REDIS_URL = "plaintext-redis-url";

    private final Situation situation;
    private final KvClusterSpec spec;
    private final Credentials trust;

    /** @param trust the content of the ConfigMap NAME-trust */
    BindingPlan(Situation situation, KvClusterSpec spec, Credentials trust) {
        this.situation = situation;
        this.spec = spec;
        this.trust = trust;
    }

    /** An invalid token is reported instead of replaced, because the program that wrote it would write it again. */
    Optional<Write<TokenFiles>> next(String name, Slot<TokenFiles> slot) {
        TokenFiles found = slot.content().orElse(TokenFiles.NONE);
        boolean isNew = !found.files().containsKey(Credentials.TOKEN);
        List<SecurityEvent> events = isNew
                ? List.of(SecurityEvent.normal("TokenCreated", "stored a new token in Secret/" + name))
                : List.of();
        return found.token(TokenFiles.NEXT_TOKEN)
                .filter(next -> isNew || isAccepted(next))
                .or(() -> isNew ? Optional.of(Token.generate()) : found.token(Credentials.TOKEN))
                .map(token -> files(found, token))
                .filter(slot::needsWrite)
                .map(files -> new Write<>(Part.token(name), files, events));
    }

    /** <b>Must</b>: clients get a token only once every pod that takes requests accepts it. */
    private boolean isAccepted(Token token) {
        return situation.publishedRules().stream()
                        .anyMatch(rule -> rule.getTokenSha256List().contains(token.sha256()))
                && situation.pods().views().stream().filter(PodView::isReady).allMatch(situation::isUpdated);
    }

    private TokenFiles files(TokenFiles found, Token token) {
        Map<String, String> files = new TreeMap<>(found.files());
        files.keySet().removeAll(Set.of(REDIS_PORT, REDIS_URL, PLAINTEXT_URI, PLAINTEXT_REDIS_URL));
        files.putAll(trust.files());
        // A token that another program has written stays as it is, so that the two do not overwrite each other.
        if (!found.token(Credentials.TOKEN).equals(Optional.of(token))) {
            files.put(Credentials.TOKEN, token.reveal());
        }
        String cluster = situation.key().name();
        String host = address(Names.clientService(cluster));
        // A follower refuses the writes of HTTP clients.
        String httpHost = spec.ledByOne() ? address(Names.leaderService(cluster)) : host;
        files.put("type", "kvcluster");
        files.put("provider", "kvcluster");
        files.put("password", token.reveal());
        files.put("host", host);
        files.put("port", String.valueOf(Ports.CLIENT));
        files.put("https-port", String.valueOf(Ports.HTTPS));
        files.put("uri", url("https", token, certified(httpHost), Ports.HTTPS));
        boolean plaintext = spec.security().acceptsPlaintextTokens();
        if (plaintext) {
            files.put(PLAINTEXT_URI, url("http", token, httpHost, Ports.HTTP));
        }
        if (spec.resp() != null) {
            files.put(REDIS_PORT, String.valueOf(Ports.REDIS));
            files.put(REDIS_URL, url("rediss", token, certified(host), Ports.REDIS));
            if (plaintext) {
                files.put(PLAINTEXT_REDIS_URL, url("redis", token, host, Ports.REDIS));
            }
        }
        return new TokenFiles(files);
    }

    private String address(String service) {
        return service + "." + situation.key().namespace() + ".svc";
    }

    /** A user-provided certificate may have no other name than its own. */
    private String certified(String host) {
        return trust.serverName().equals(TlsNames.NODE) ? host : trust.serverName();
    }

    /** The nodes ignore the user name. Every Redis client accepts this one. */
    private static String url(String scheme, Token token, String host, int port) {
        return scheme + "://default:" + URLEncoder.encode(token.reveal(), UTF_8) + "@" + host + ":" + port;
    }
}
