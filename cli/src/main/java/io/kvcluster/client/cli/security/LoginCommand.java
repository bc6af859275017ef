package io.kvcluster.client.cli.security;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvcluster.client.cli.common.CredentialDirectory;
import io.kvcluster.client.cli.common.CredentialObjects;
import io.kvcluster.client.cli.common.ExitCode;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.client.cli.kubernetes.KubernetesApi;
import io.kvcluster.client.cli.kubernetes.KubernetesOptions;
import io.kvcluster.client.cli.kubernetes.Names;
import io.kvcluster.client.cli.kubernetes.ObjectKind;
import io.kvcluster.security.Credentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv login}. */
@Command(
        name = "login",
        mixinStandardHelpOptions = true,
        description = {
            "Write a credentials directory for a cluster.",
            "The command copies the admin user's credentials from the Secret CLUSTER-admin. On Kubernetes, it runs kubectl. It prints the shell command that selects the directory, so you can run: eval \"$(kv login)\""
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class LoginCommand implements Callable<Integer> {
    @Mixin
    private KubernetesOptions kubernetes;

    @Mixin
    private Output output;

    @Parameters(
            arity = "0..1",
            paramLabel = "CLUSTER",
            description = "Name of the KvCluster. Optional if the namespace has exactly one.")
    private @Nullable String name;

    @Option(
            names = "--directory",
            paramLabel = "DIR",
            description = "The directory to write. Default: ~/.config/kvcluster/NAMESPACE/CLUSTER.")
    private @Nullable Path directory;

    @Option(
            names = "--trust-only",
            description =
                    "Write only ca.crt and server-name, from the ConfigMap CLUSTER-trust. A token or client certificate in the directory remains.")
    private boolean trustOnly;

    @Option(names = "--force", description = "Replace a different token or client certificate in the directory.")
    private boolean force;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Names.checkCluster("CLUSTER", name);
        KubernetesApi api = kubernetes.open();
        JsonNode cluster = api.cluster(name);
        Credentials credentials = CredentialObjects.parse(trustOnly ? trust(api, cluster) : admin(api, cluster));
        Path path = (directory != null ? directory : defaultDirectory(cluster))
                .toAbsolutePath()
                .normalize();
        CredentialDirectory target = new CredentialDirectory(path);
        if (trustOnly) {
            target.write(credentials.files());
        } else {
            target.writeWithIdentity(credentials.files(), force);
        }
        if (credentials.trust().isEmpty()) {
            Files.deleteIfExists(path.resolve(Credentials.CA));
        }
        output.hint("Wrote " + String.join(", ", credentials.files().keySet()) + " for " + ObjectKind.nameOf(cluster)
                + " to " + path);
        output.result(
                Output.object().put("cluster", ObjectKind.nameOf(cluster)).put("directory", path.toString()),
                out -> out.println("export KV_CREDENTIALS='" + path.toString().replace("'", "'\\''") + "'"));
        return ExitCode.OK;
    }

    private static JsonNode admin(KubernetesApi api, JsonNode cluster) throws IOException, InterruptedException {
        String secret = ObjectKind.nameOf(cluster) + "-admin";
        Optional<JsonNode> found;
        try {
            found = api.get(ObjectKind.SECRET, secret);
        } catch (IOException e) {
            throw new IOException(
                    "cannot read Secret " + secret + ": " + e.getMessage()
                            + "\nWithout access to this Secret, use --trust-only and a token of your own; see kv token new --help",
                    e);
        }
        return found.orElseThrow(
                () -> notFound(cluster, "Secret " + secret, "spec.security.clientAuth is Permissive or Required"));
    }

    private static JsonNode trust(KubernetesApi api, JsonNode cluster) throws IOException, InterruptedException {
        String configMap = ObjectKind.nameOf(cluster) + "-trust";
        return api.get(ObjectKind.CONFIG_MAP, configMap)
                .orElseThrow(() -> notFound(cluster, "ConfigMap " + configMap, "the cluster uses TLS"));
    }

    private static IOException notFound(JsonNode cluster, String object, String requirement) {
        return new IOException(object + " was not found. The operator creates it if " + requirement
                + ". See the condition Secured: kubectl describe kvcluster " + ObjectKind.nameOf(cluster)
                + " -n " + namespace(cluster));
    }

    private static Path defaultDirectory(JsonNode cluster) {
        String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
        return Path.of(home, ".config", "kvcluster", namespace(cluster), ObjectKind.nameOf(cluster));
    }

    private static String namespace(JsonNode cluster) {
        return cluster.at("/metadata/namespace").asText("default");
    }
}
