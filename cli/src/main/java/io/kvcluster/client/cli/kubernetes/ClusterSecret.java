package io.kvcluster.client.cli.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvcluster.client.cli.common.CredentialObjects;
import io.kvcluster.security.Credentials;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The credentials in a Secret. They stay in memory, and follow a rotation of the token. Not thread-safe. */
final class ClusterSecret implements Supplier<Credentials> {
    /** Nodes accept the previous token for several minutes. */
    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final KubernetesApi api;
    private final String name;
    private Credentials credentials;
    private long readAtNanos = System.nanoTime();

    ClusterSecret(KubernetesApi api, String name) throws IOException, InterruptedException {
        this.api = api;
        this.name = name;
        this.credentials = read(api, name);
    }

    private static Credentials read(KubernetesApi api, String name) throws IOException, InterruptedException {
        JsonNode secret = api.get(ObjectKind.SECRET, name).orElseThrow(() -> new IOException("it was not found"));
        return CredentialObjects.parse(secret);
    }

    @Override
    public Credentials get() {
        if (System.nanoTime() - readAtNanos >= REFRESH_NANOS) {
            try {
                credentials = read(api, name);
            } catch (IOException _) {
                // The previous credentials may still be valid. If not, the nodes report it.
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
            readAtNanos = System.nanoTime();
        }
        return credentials;
    }
}
