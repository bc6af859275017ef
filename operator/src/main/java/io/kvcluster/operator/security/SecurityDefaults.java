package io.kvcluster.operator.security;

import io.kvcluster.crd.Security;
import io.kvcluster.operator.resources.Durations;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The operator's security settings.
 *
 * @param peerTls for new clusters that do not set spec.security.peerTls
 * @param clientAuth for new clusters that do not set spec.security.clientAuth
 * @param caRotationClientWait the time that clients get to load a new CA in a requested rotation or a change of
 *     the server certificate
 */
public record SecurityDefaults(
        Security.PeerTls peerTls, Security.ClientAuth clientAuth, Duration caRotationClientWait) {
    public static final SecurityDefaults STANDARD =
            new SecurityDefaults(Security.PeerTls.AUTO, Security.ClientAuth.REQUIRED, Duration.ofMinutes(10));

    /** For local mode, where all traffic stays on the loopback interface. */
    public static final SecurityDefaults PLAINTEXT = new SecurityDefaults(
            Security.PeerTls.DISABLED, Security.ClientAuth.DISABLED, STANDARD.caRotationClientWait);

    /** @throws IllegalArgumentException if a value is invalid; the message names the variable, the value and the rule */
    public static SecurityDefaults fromEnvironment(Map<String, String> environment) {
        return new SecurityDefaults(
                read(
                                environment,
                                "KV_DEFAULT_PEER_TLS",
                                text -> EnumText.parse(Security.PeerTls.class, text),
                                "Disabled, Auto or Required")
                        .orElse(STANDARD.peerTls),
                read(
                                environment,
                                "KV_DEFAULT_CLIENT_AUTH",
                                text -> EnumText.parse(Security.ClientAuth.class, text),
                                "Disabled, Permissive or Required")
                        .orElse(STANDARD.clientAuth),
                read(
                                environment,
                                "KV_CA_ROTATION_CLIENT_WAIT",
                                Durations::parse,
                                "a positive duration such as 30s, 10m or 24h")
                        .orElse(STANDARD.caRotationClientWait));
    }

    private static <T> Optional<T> read(
            Map<String, String> environment, String name, Function<String, Optional<T>> parser, String rule) {
        return Optional.ofNullable(environment.get(name))
                .map(text -> parser.apply(text)
                        .orElseThrow(
                                () -> new IllegalArgumentException(name + " is " + text + " but must be " + rule)));
    }
}
