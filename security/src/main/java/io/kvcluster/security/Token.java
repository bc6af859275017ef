package io.kvcluster.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** An API token or a ServiceAccount token. Only {@link #reveal} returns its text. */
public final class Token {
    /** Lets secret scanners recognize an API token. */
    private static final String PREFIX = "kvt_";

    private static final int RANDOM_BYTES = 32;
    private static final int MAX_LENGTH = 6_000;
    private static final Pattern SYNTAX = Pattern.compile("[A-Za-z0-9._~+/=-]{1," + MAX_LENGTH + "}");

    private final String text;

    private Token(String text) {
        this.text = text;
    }

    /** Returns a new API token. */
    public static Token generate() {
        byte[] random = new byte[RANDOM_BYTES];
        new SecureRandom().nextBytes(random);
        return new Token(PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(random));
    }

    /**
     * Ignores a byte order mark and surrounding white space.
     *
     * @param file the name for the error message
     */
    public static Token parse(String file, String content) throws InvalidSecurityFileException {
        String text = CredentialText.strip(content);
        if (!SYNTAX.matcher(text).matches()) {
            throw new InvalidSecurityFileException(
                    file,
                    "must contain only a token: 1 to " + MAX_LENGTH + " letters, digits or characters of ._~+/=-");
        }
        return new Token(text);
    }

    public String reveal() {
        return text;
    }

    /** Whether it has the form of a JSON Web Token, which has three parts and starts with the base64 of <code>{"</code>. */
    public boolean isJwt() {
        return text.startsWith("eyJ") && text.indexOf('.') > 0;
    }

    /** Returns the value for {@code tokenSha256} in an access rule. */
    public String sha256() {
        return Hashing.sha256().hashString(text, UTF_8).toString();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Token token && text.equals(token.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return "(token)";
    }
}
