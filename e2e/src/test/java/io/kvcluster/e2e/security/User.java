package io.kvcluster.e2e.security;

import io.kvcluster.security.Token;
import java.util.List;
import java.util.Map;

/** The holder of an API token who may read and write one key prefix. */
record User(String name, String prefix, Token token) {
    static User of(String name, String prefix) {
        return new User(name, prefix, Token.generate());
    }

    /** Returns the entry for {@code spec.security.access}. */
    Map<String, Object> rule() {
        return Map.of(
                "user",
                name,
                "tokenSha256",
                List.of(token.sha256()),
                "allow",
                List.of("Read", "Write"),
                "prefixes",
                List.of(prefix));
    }
}
