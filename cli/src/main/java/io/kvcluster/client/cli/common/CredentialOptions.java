package io.kvcluster.client.cli.common;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.kvcluster.client.KvClientConfig;
import io.kvcluster.security.Credentials;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select TLS and an identity. They name files, because other users can read arguments. */
final class CredentialOptions {
    private static final int MAX_SECRET_BYTES = 4 << 20;

    @Option(
            names = "--credentials",
            paramLabel = "DIR",
            description =
                    "Connect with TLS and the credentials in DIR; see kv login. Default: $KV_CREDENTIALS. If it is empty, the connection is plaintext and anonymous.")
    private String directory = System.getenv().getOrDefault("KV_CREDENTIALS", "");

    /** Lets kubectl kv pass a Secret without writing it to disk. */
    @Option(names = "--credentials-from-stdin", hidden = true)
    private boolean secretOnStandardInput;

    private @Nullable Credentials secret;

    KvClientConfig applyTo(KvClientConfig config) {
        if (secretOnStandardInput) {
            return config.withCredentials(secret());
        }
        return directory.isEmpty()
                ? config
                : config.withCredentials(CredentialDirectory.path("--credentials", directory));
    }

    /** Returns the option with a leading space, or an empty string, for use in hints. */
    String arguments() {
        return secretOnStandardInput || directory.isEmpty() ? "" : " --credentials " + directory;
    }

    private Credentials secret() {
        if (secret == null) {
            try {
                secret = CredentialObjects.parse(Output.JSON.readTree(System.in.readNBytes(MAX_SECRET_BYTES)));
            } catch (JsonProcessingException _) { // Its message quotes the input.
                throw new IllegalArgumentException("standard input must contain a Secret in JSON");
            } catch (IOException e) {
                throw new IllegalArgumentException(e.getMessage(), e);
            }
        }
        return secret;
    }
}
