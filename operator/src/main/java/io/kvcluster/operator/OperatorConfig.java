package io.kvcluster.operator;

import io.kvcluster.crd.ImagePullPolicy;
import io.kvcluster.operator.security.SecurityDefaults;
import io.kvcluster.security.AllowedHosts;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The operator's settings.
 *
 * @param namespaces namespaces to watch; empty for all
 * @param nodeImage default image for storage pods
 * @param pullSecrets image pull Secrets for storage pods, resolved in each cluster's namespace
 * @param leaderElection the lease to use; empty disables leader election
 * @param httpAddress bind address of the console
 * @param httpPort port of the console; 0 picks a free port
 * @param console whether to serve cluster data over HTTP; health and metrics are always served
 * @param consoleAnywhere whether to serve cluster data on all interfaces instead of loopback only
 * @param consoleServiceAccount the ServiceAccount whose tokens open the console; empty for no login
 * @param allowedHosts the Host headers that a request without a token may have
 * @param operatorNamespace namespace of the operator pod; empty outside Kubernetes
 * @param privilegedPods whether spec.podTemplate may request privileged settings
 * @param nodeImagePullPolicy pull policy for clusters that set neither image nor policy
 */
public record OperatorConfig(
        Set<String> namespaces,
        String nodeImage,
        List<String> pullSecrets,
        Optional<Lease> leaderElection,
        String httpAddress,
        int httpPort,
        boolean console,
        boolean consoleAnywhere,
        Optional<String> consoleServiceAccount,
        AllowedHosts allowedHosts,
        String operatorNamespace,
        boolean privilegedPods,
        ImagePullPolicy nodeImagePullPolicy,
        SecurityDefaults security) {
    private static final Pattern LABEL = Pattern.compile("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?");

    /**
     * Identifies the leader election lease.
     *
     * @param namespace empty for the operator pod's namespace
     * @param identity holder identity; empty for a random one
     */
    public record Lease(String name, String namespace, String identity) {
        /** Returns this lease, with a random identity if none is set. */
        Lease withIdentity() {
            return identity.isEmpty()
                    ? new Lease(name, namespace, UUID.randomUUID().toString())
                    : this;
        }
    }

    public OperatorConfig {
        namespaces = Set.copyOf(namespaces);
        pullSecrets = List.copyOf(pullSecrets);
        namespaces.forEach(namespace -> require(
                LABEL.matcher(namespace).matches(),
                "KV_WATCH_NAMESPACES contains " + namespace + " but a namespace must be a DNS label"));
        require(
                consoleServiceAccount.filter(String::isBlank).isEmpty(),
                "KV_CONSOLE_SERVICE_ACCOUNT is empty but must name a ServiceAccount");
        require(!nodeImage.isBlank(), "KV_NODE_IMAGE is empty but must name the image of storage pods");
        require(httpPort >= 0 && httpPort <= 65535, "KV_HTTP_PORT is " + httpPort + " but must be from 0 to 65535");
    }

    /**
     * Returns settings for an embedded operator: all namespaces, no leader election, and the console on a free loopback
     * port, without a login.
     */
    public static OperatorConfig inProcess(String nodeImage) {
        return inProcess(nodeImage, AllowedHosts.DEFAULT);
    }

    public static OperatorConfig inProcess(String nodeImage, AllowedHosts allowedHosts) {
        return new OperatorConfig(
                Set.of(),
                nodeImage,
                List.of(),
                Optional.empty(),
                "127.0.0.1",
                0,
                true,
                true,
                Optional.empty(),
                allowedHosts,
                "",
                true,
                ImagePullPolicy.IF_NOT_PRESENT,
                SecurityDefaults.PLAINTEXT);
    }

    /**
     * Reads the settings from environment variables. All are optional; defaults are in parentheses: KV_WATCH_NAMESPACES
     * (comma-separated; empty for all), KV_NODE_IMAGE, KV_NODE_IMAGE_PULL_POLICY (IfNotPresent),
     * KV_NODE_IMAGE_PULL_SECRETS (comma-separated), KV_LEADER_ELECTION (true), KV_LEASE_NAME, KV_OPERATOR_NAMESPACE,
     * KV_OPERATOR_POD, KV_HTTP_ADDRESS, KV_HTTP_PORT (8080), KV_CONSOLE (true), KV_CONSOLE_ANYWHERE (true),
     * KV_CONSOLE_LOGIN (true), KV_CONSOLE_SERVICE_ACCOUNT (kvcluster-console), KV_ALLOWED_HOSTS (comma-separated),
     * KV_PRIVILEGED_PODS (true), KV_DEFAULT_PEER_TLS (Auto),
     * KV_DEFAULT_CLIENT_AUTH (Required), KV_CA_ROTATION_CLIENT_WAIT (10m).
     *
     * <p>The chart sets KV_CONSOLE_ANYWHERE and KV_PRIVILEGED_PODS to false.
     * They default to true so that installations with older manifests keep
     * their behaviour.
     *
     * @throws IllegalArgumentException if a value is invalid; the message names the variable, the value and the rule
     */
    public static OperatorConfig fromEnvironment(Map<String, String> environment) {
        Optional<Lease> lease = flag(environment, "KV_LEADER_ELECTION")
                ? Optional.of(new Lease(
                        environment.getOrDefault("KV_LEASE_NAME", "kvcluster-operator"),
                        environment.getOrDefault("KV_OPERATOR_NAMESPACE", ""),
                        environment.getOrDefault("KV_OPERATOR_POD", "")))
                : Optional.empty();
        return new OperatorConfig(
                namespaces(environment.getOrDefault("KV_WATCH_NAMESPACES", "")),
                environment.getOrDefault("KV_NODE_IMAGE", "kvcluster/storage-node:dev"),
                Stream.of(environment
                                .getOrDefault("KV_NODE_IMAGE_PULL_SECRETS", "")
                                .split(","))
                        .map(String::strip)
                        .filter(name -> !name.isEmpty())
                        .toList(),
                lease,
                environment.getOrDefault("KV_HTTP_ADDRESS", "0.0.0.0"),
                port(environment.getOrDefault("KV_HTTP_PORT", "8080")),
                flag(environment, "KV_CONSOLE"),
                flag(environment, "KV_CONSOLE_ANYWHERE"),
                flag(environment, "KV_CONSOLE_LOGIN")
                        ? Optional.of(environment.getOrDefault("KV_CONSOLE_SERVICE_ACCOUNT", "kvcluster-console"))
                        : Optional.empty(),
                AllowedHosts.parse(environment.getOrDefault(AllowedHosts.VARIABLE, "")),
                environment.getOrDefault("KV_OPERATOR_NAMESPACE", ""),
                flag(environment, "KV_PRIVILEGED_PODS"),
                pullPolicy(environment.getOrDefault("KV_NODE_IMAGE_PULL_POLICY", "IfNotPresent")),
                SecurityDefaults.fromEnvironment(environment));
    }

    /** Parses a KV_WATCH_NAMESPACES value. An empty result means all namespaces. */
    static Set<String> namespaces(String text) {
        Set<String> namespaces = new TreeSet<>();
        for (String namespace : text.split(",")) {
            if (!namespace.isBlank()) {
                namespaces.add(namespace.strip());
            }
        }
        return namespaces;
    }

    private static boolean flag(Map<String, String> environment, String name) {
        String text = environment.getOrDefault(name, "true");
        require(text.equals("true") || text.equals("false"), name + " is " + text + " but must be true or false");
        return text.equals("true");
    }

    private static ImagePullPolicy pullPolicy(String text) {
        return switch (text) {
            case "Always" -> ImagePullPolicy.ALWAYS;
            case "IfNotPresent" -> ImagePullPolicy.IF_NOT_PRESENT;
            case "Never" -> ImagePullPolicy.NEVER;
            default ->
                throw new IllegalArgumentException(
                        "KV_NODE_IMAGE_PULL_POLICY is " + text + " but must be Always, IfNotPresent or Never");
        };
    }

    private static int port(String text) {
        require(
                text.matches("[0-9]{1,5}"),
                "KV_HTTP_PORT is " + text + " but must be a port, a number from 0 to 65535");
        return Integer.parseInt(text);
    }

    private static void require(boolean holds, String problem) {
        if (!holds) {
            throw new IllegalArgumentException(problem);
        }
    }
}
