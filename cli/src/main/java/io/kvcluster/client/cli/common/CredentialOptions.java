package io.kvcluster.client.cli.common;

import io.kvcluster.security.Credentials;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select TLS and an identity. They name files, because other users can read arguments. */
public final class CredentialOptions {
    @Option(
            names = "--credentials",
            paramLabel = "DIR",
            description =
                    "Connect with TLS and the credentials in DIR; see kv login. Default: $KV_CREDENTIALS. If it is empty, the connection is plaintext and anonymous.")
    private @Nullable String given;

    /** Returns the directory that {@code $KV_CREDENTIALS} names. */
    public static Optional<Path> ofEnvironment() {
        return path(System.getenv().getOrDefault("KV_CREDENTIALS", ""));
    }

    boolean isGiven() {
        return given != null;
    }

    Optional<Path> directory() {
        return given == null ? ofEnvironment() : path(given);
    }

    private static Optional<Path> path(String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(Credentials.directory("--credentials", text));
    }
}
