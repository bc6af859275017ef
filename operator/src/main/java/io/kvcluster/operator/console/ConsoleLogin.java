package io.kvcluster.operator.console;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import com.nimbusds.jwt.proc.ExpiredJWTException;
import io.kvcluster.operator.console.Problem.Reason;
import io.kvcluster.operator.security.ServiceAccountKeys;
import java.text.ParseException;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Accepts the tokens that Kubernetes issues for the console's ServiceAccount (ADR 61). They are verified with the API
 * server's public keys, so operator replicas share no secret. Thread-safe.
 */
public record ConsoleLogin(String namespace, String serviceAccount, Supplier<ServiceAccountKeys.Result> keys) {
    static final String AUDIENCE = "kvcluster.io/console";

    private static final String BEARER = "Bearer ";

    /** Returns empty if the Authorization header has a valid token. */
    Optional<Problem> check(@Nullable String authorization) {
        if (authorization == null || !authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            return refusal("the request has no token");
        }
        ServiceAccountKeys.Result known = keys.get();
        if (known.keys().isEmpty()) {
            return Optional.of(
                    Problem.of(Reason.UNAUTHENTICATED, known.problem().orElseThrow()));
        }
        try {
            verify(
                    authorization.substring(BEARER.length()).strip(),
                    known.keys().get());
            return Optional.empty();
        } catch (ExpiredJWTException _) {
            return refusal("the token has expired");
        } catch (ParseException | BadJOSEException | JOSEException | RuntimeException _) {
            // The library's message may quote the token.
            return refusal("the token was not issued for this console");
        }
    }

    private void verify(String token, ServiceAccountKeys.Keys known)
            throws ParseException, BadJOSEException, JOSEException {
        DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();
        processor.setJWSKeySelector(new JWSVerificationKeySelector<>(
                Set.of(JWSAlgorithm.RS256, JWSAlgorithm.ES256), new ImmutableJWKSet<>(JWKSet.parse(known.jwks()))));
        processor.setJWTClaimsSetVerifier(new DefaultJWTClaimsVerifier<>(
                AUDIENCE,
                new JWTClaimsSet.Builder()
                        .issuer(known.issuer())
                        .subject("system:serviceaccount:" + namespace + ":" + serviceAccount)
                        .build(),
                Set.of("exp")));
        processor.process(token, null);
    }

    private Optional<Problem> refusal(String cause) {
        return Optional.of(Problem.of(
                Reason.UNAUTHENTICATED,
                cause
                        + "; use \"kubectl kv console\" or \"kubectl kv plan\", or send the output of \"kubectl create token "
                        + serviceAccount + " -n " + namespace + " --audience " + AUDIENCE + "\" as a Bearer token"));
    }
}
