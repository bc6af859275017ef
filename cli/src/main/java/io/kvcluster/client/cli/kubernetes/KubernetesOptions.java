package io.kvcluster.client.cli.kubernetes;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select a Kubernetes cluster and a namespace. */
public final class KubernetesOptions {
    private static final String LOCAL_KUBECONFIG = ".kvlocal/kubeconfig";
    private static final Pattern NAMESPACE = Pattern.compile("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?");

    @Option(
            names = "--kubeconfig",
            paramLabel = "FILE",
            description =
                    "The kubeconfig file. Default: $KUBECONFIG; otherwise local mode's .kvlocal/kubeconfig, if it exists and --context is not set; otherwise the default of kubectl.")
    private @Nullable Path kubeconfig;

    @Option(
            names = "--context",
            paramLabel = "NAME",
            description = "The kubeconfig context. Default: the current context.")
    private @Nullable String context;

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "NAME",
            description = "The namespace. Default: that of the context.")
    private @Nullable String namespace;

    /** Selects the namespace that a manifest names. */
    public void requireNamespace(String name) {
        if (namespace != null && !namespace.equals(name)) {
            throw new IllegalArgumentException("the manifest has metadata.namespace '" + name
                    + "', but must use the selected namespace '" + namespace + "'");
        }
        namespace = name;
    }

    public KubernetesApi open() throws IOException {
        return open(Path.of(LOCAL_KUBECONFIG));
    }

    /** Like {@link #open()}, but selects what kubectl selects, even in a directory with a local cluster. */
    KubernetesApi openAsPlugin() throws IOException {
        return open(Path.of(System.getenv().getOrDefault("HOME", ""), ".kube", "config"));
    }

    private KubernetesApi open(Path defaultKubeconfig) throws IOException {
        if (namespace != null && !NAMESPACE.matcher(namespace).matches()) {
            throw new IllegalArgumentException("--namespace is '" + namespace
                    + "', but must consist of at most 63 lowercase letters, digits and inner hyphens");
        }
        Optional<LocalApi> local =
                context == null ? LocalApi.of(possibleLocalKubeconfig(defaultKubeconfig), namespace) : Optional.empty();
        if (local.isPresent()) {
            return local.get();
        }
        return kubectl();
    }

    Kubectl kubectl() {
        List<String> command = new ArrayList<>(List.of("kubectl"));
        command.addAll(arguments());
        return new Kubectl(command, namespace);
    }

    private Path possibleLocalKubeconfig(Path otherwise) {
        String variable = System.getenv().getOrDefault("KUBECONFIG", "");
        if (kubeconfig != null) {
            return kubeconfig;
        }
        return variable.isEmpty() ? otherwise : Path.of(variable);
    }

    /** Returns the options that select the same namespace, each with a leading space, for use in hints. */
    public String hint() {
        return arguments().stream().map(argument -> " " + argument).collect(Collectors.joining());
    }

    private List<String> arguments() {
        List<String> arguments = new ArrayList<>();
        if (kubeconfig != null) {
            arguments.add("--kubeconfig=" + kubeconfig);
        }
        if (context != null) {
            arguments.add("--context=" + context);
        }
        if (namespace != null) {
            arguments.add("--namespace=" + namespace);
        }
        return arguments;
    }
}
