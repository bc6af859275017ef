package io.kvcluster.operator.security;

import io.kvcluster.security.Credentials;
import io.kvcluster.security.InvalidSecurityFileException;
import io.kvcluster.security.Token;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The content of a Secret that an access rule names. */
record TokenFiles(Map<String, String> files) {
    /** A token that the nodes accept before it replaces {@link Credentials#TOKEN}. */
    static final String NEXT_TOKEN = "next-token";

    /** Tokens are hashed quickly and attempts are not limited, so a short password could be guessed. */
    private static final int MIN_LENGTH = 16;

    static final TokenFiles NONE = new TokenFiles(Map.of());

    TokenFiles {
        files = Map.copyOf(files);
    }

    /** Returns empty if the key is absent or invalid. */
    Optional<Token> token(String key) {
        try {
            return parse(key);
        } catch (InvalidSecurityFileException _) {
            return Optional.empty();
        }
    }

    List<String> hashes() {
        return Stream.of(Credentials.TOKEN, NEXT_TOKEN)
                .flatMap(key -> token(key).stream())
                .map(Token::sha256)
                .distinct()
                .toList();
    }

    Optional<String> problem() {
        try {
            parse(NEXT_TOKEN);
            return parse(Credentials.TOKEN).isPresent()
                    ? Optional.empty()
                    : Optional.of("it has no key " + Credentials.TOKEN);
        } catch (InvalidSecurityFileException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private Optional<Token> parse(String key) throws InvalidSecurityFileException {
        String text = files.get(key);
        if (text == null) {
            return Optional.empty();
        }
        Token token = Token.parse(key, text);
        if (token.reveal().length() < MIN_LENGTH) {
            throw new InvalidSecurityFileException(key, "must have at least " + MIN_LENGTH + " characters");
        }
        return Optional.of(token);
    }

    @Override
    public String toString() {
        return files.keySet().toString();
    }
}
