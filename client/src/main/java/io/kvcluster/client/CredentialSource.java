package io.kvcluster.client;

import io.kvcluster.security.Credentials;
import io.kvcluster.security.Token;
import java.nio.file.Path;

/** The origin of a client's TLS settings and identity. See {@link KvClientConfig#withCredentials(Path)}. */
public sealed interface CredentialSource {
    /** A credentials directory, which the client reads again when it changes. */
    record Directory(Path path) implements CredentialSource {}

    /** Credentials in memory, which never change. */
    record Fixed(Credentials credentials) implements CredentialSource {}

    /** A token that is sent without TLS. */
    record PlaintextToken(Token token) implements CredentialSource {}
}
