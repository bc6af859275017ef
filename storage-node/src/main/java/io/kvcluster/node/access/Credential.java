package io.kvcluster.node.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.jwk.JWK;
import io.kvcluster.security.InvalidSecurityFileException;
import io.kvcluster.security.Token;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Locale;

/** The proof of identity that a caller presented. {@link Policy} maps it to an identity under the current rules. */
sealed interface Credential {
    /** @param problem names the cause and the fix */
    record Invalid(String problem) implements Credential {}

    record ApiToken(String sha256) implements Credential {}

    record Certificate(List<X509Certificate> chain) implements Credential {}

    /** A ServiceAccount token whose signature has not been verified, or failed verification with {@code problem}. */
    record UnverifiedToken(Token token, String problem) implements Credential {}

    /**
     * The claims of a ServiceAccount token with a valid signature.
     *
     * @param key the key that signed it
     * @param account NAMESPACE/NAME
     */
    record SignedToken(JWK key, String issuer, String audience, String account, long expiresAtMillis)
            implements Credential {}

    /** An Authorization header takes precedence over a certificate. */
    static Credential of(Evidence evidence) {
        if (evidence.authorization() != null) {
            return ofHeader(evidence.authorization().strip());
        }
        return evidence.certificates().isEmpty()
                ? new Invalid(
                        "the request has no credentials; send a token as 'Authorization: Bearer TOKEN', or a client certificate (kv: --credentials DIR)")
                : new Certificate(evidence.certificates());
    }

    private static Credential ofHeader(String header) {
        int space = header.indexOf(' ');
        String value = header.substring(space + 1);
        try {
            return switch (header.substring(0, Math.max(space, 0)).toLowerCase(Locale.ROOT)) {
                case "bearer" -> ofToken(value);
                case "basic" -> {
                    String userAndPassword = new String(Base64.getDecoder().decode(value.strip()), UTF_8);
                    yield ofToken(userAndPassword.substring(userAndPassword.indexOf(':') + 1));
                }
                default -> malformedHeader();
            };
        } catch (InvalidSecurityFileException | IllegalArgumentException malformed) {
            return malformedHeader();
        }
    }

    private static Credential ofToken(String text) throws InvalidSecurityFileException {
        Token token = Token.parse("the header", text);
        return token.isJwt()
                ? new UnverifiedToken(
                        token,
                        "the ServiceAccount token could not be verified, because the node was overloaded; try again")
                : new ApiToken(token.sha256());
    }

    private static Credential malformedHeader() {
        return new Invalid("the Authorization header must be 'Bearer TOKEN', or Basic with the token as the password");
    }
}
