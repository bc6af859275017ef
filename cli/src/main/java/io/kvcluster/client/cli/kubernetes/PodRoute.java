package io.kvcluster.client.cli.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.ImmutableMap;
import com.google.common.net.InetAddresses;
import io.kvcluster.client.Address;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.KvClientConfig;
import io.kvcluster.client.cli.common.ClusterRoute;
import io.kvcluster.client.cli.common.CredentialOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reaches the pods of a KvCluster with the user's Kubernetes permissions. Its tunnels close when the JVM exits. */
public final class PodRoute implements ClusterRoute {
    private static final int MAX_SEEDS = 32;

    private final KubernetesOptions kubernetes;
    private final String cluster;
    private final boolean everyPod;
    private final Consumer<String> warnings;
    private @Nullable KubernetesApi api;
    private @Nullable KvClientConfig opened;

    /** @param everyPod whether each running pod gets a tunnel; otherwise one tunnel leads to any ready pod */
    public PodRoute(KubernetesOptions kubernetes, String cluster, boolean everyPod, Consumer<String> warnings) {
        this.kubernetes = kubernetes;
        this.cluster = cluster;
        this.everyPod = everyPod;
        this.warnings = warnings;
    }

    @Override
    public String name() {
        return "KvCluster " + cluster;
    }

    @Override
    public String command(String verb) {
        return "kubectl kv " + verb + " " + cluster + kubernetes.hint();
    }

    private synchronized KubernetesApi api() throws IOException {
        if (api == null) {
            api = kubernetes.openAsPlugin();
        }
        return api;
    }

    @Override
    public KvClientConfig open() throws IOException, InterruptedException {
        if (opened == null) {
            opened = reach(runningPods());
        }
        return opened;
    }

    private KvClientConfig reach(List<JsonNode> pods) throws IOException, InterruptedException {
        if (pods.isEmpty()) {
            var _ = api().cluster(cluster);
            throw new IOException("cluster " + cluster + " has no running pod. See: kubectl describe kvcluster "
                    + cluster + kubernetes.hint());
        }
        if (pods.stream().allMatch(PodRoute::isLocalProcess)) {
            return seededWith(preferReady(pods).stream()
                    .map(pod -> new Address(ip(pod), KvClientConfig.DEFAULT_PORT))
                    .toList());
        }
        if (!everyPod) {
            return KvClientConfig.of(
                    newTunnel(() -> names(preferReady(runningPods()))).open(names(preferReady(pods))));
        }
        Map<String, Address> forwards = tunnelToEach(names(pods));
        return seededWith(List.copyOf(forwards.values())).withForwards(forwards);
    }

    private static KvClientConfig seededWith(List<Address> addresses) {
        return KvClientConfig.of(addresses.stream().limit(MAX_SEEDS).toArray(Address[]::new));
    }

    private Map<String, Address> tunnelToEach(List<String> pods) throws IOException, InterruptedException {
        Map<String, Address> forwards = new LinkedHashMap<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Map<String, Future<Address>> opening = new LinkedHashMap<>();
            for (String pod : pods) {
                Tunnel tunnel = newTunnel(() -> List.of(pod));
                opening.put(pod, threads.submit(() -> tunnel.open(List.of(pod))));
            }
            for (Map.Entry<String, Future<Address>> each : opening.entrySet()) {
                try {
                    forwards.put(each.getKey(), each.getValue().get());
                } catch (ExecutionException e) {
                    warnings.accept(String.valueOf((e.getCause() == null ? e : e.getCause()).getMessage()));
                }
            }
        }
        if (forwards.isEmpty()) {
            throw new IOException("no pod of cluster " + cluster + " can be reached");
        }
        return forwards;
    }

    private Tunnel newTunnel(Tunnel.Pods pods) throws IOException {
        Tunnel tunnel = new Tunnel(kubernetes.kubectl(), pods);
        Runtime.getRuntime().addShutdownHook(new Thread(tunnel::close, "kv-tunnel-close"));
        return tunnel;
    }

    private List<JsonNode> runningPods() throws IOException, InterruptedException {
        ImmutableMap<String, String> labels =
                ImmutableMap.of("kvcluster.io/cluster", cluster, "app.kubernetes.io/component", "storage-node");
        return api().list(ObjectKind.POD, labels).stream()
                .filter(pod -> pod.at("/status/phase").asText().equals("Running"))
                .toList();
    }

    /** Without a ready pod, another one can at least explain why the cluster does not serve. */
    private static List<JsonNode> preferReady(List<JsonNode> pods) {
        List<JsonNode> ready = pods.stream().filter(PodRoute::isReady).toList();
        return ready.isEmpty() ? pods : ready;
    }

    private static boolean isReady(JsonNode pod) {
        return !pod.path("metadata").hasNonNull("deletionTimestamp")
                && pod.at("/status/conditions")
                        .valueStream()
                        .anyMatch(condition -> condition.path("type").asText().equals("Ready")
                                && condition.path("status").asText().equals("True"));
    }

    /** Local mode has no port forwards, but gives each pod a loopback address. */
    private static boolean isLocalProcess(JsonNode pod) {
        return InetAddresses.isInetAddress(ip(pod))
                && InetAddresses.forString(ip(pod)).isLoopbackAddress();
    }

    private static String ip(JsonNode pod) {
        return pod.at("/status/podIP").asText();
    }

    private static List<String> names(List<JsonNode> pods) {
        return pods.stream().map(ObjectKind::nameOf).toList();
    }

    /** Tries the admin Secret, {@code $KV_CREDENTIALS} and the application Secret, in this order. */
    @Override
    public KvClient connect() throws IOException, InterruptedException {
        KvClientConfig config = open();
        Optional<JsonNode> status = status();
        String clientAuth = status.map(known -> known.at("/security/clientAuth").asText("Disabled"))
                .orElse("unknown");
        if (clientAuth.equals("Disabled")) {
            return KvClient.connect(config); // $KV_CREDENTIALS belongs to another cluster.
        }
        List<String> problems = new ArrayList<>();
        Optional<ClusterSecret> secret = read(cluster + "-admin", problems);
        if (secret.isEmpty()) {
            Optional<Path> own = CredentialOptions.ofEnvironment();
            if (own.isPresent()) {
                return KvClient.connect(config.withCredentials(own.get()));
            }
            String binding =
                    status.map(known -> known.at("/binding/name").asText()).orElse("");
            secret = binding.isEmpty() ? Optional.empty() : read(binding, problems);
        }
        if (secret.isEmpty() && clientAuth.equals("Required")) {
            throw new IOException(cluster + " requires credentials, but " + String.join("\n", problems)
                    + "\nUse your own with --credentials DIR or $KV_CREDENTIALS.");
        }
        return secret.isPresent() ? KvClient.connectFollowing(config, secret.get()) : KvClient.connect(config);
    }

    /** Empty if the user may reach the pods, but not read the KvCluster. */
    private Optional<JsonNode> status() throws InterruptedException {
        try {
            return api().get(ObjectKind.CLUSTER, cluster).map(found -> found.path("status"));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private Optional<ClusterSecret> read(String secret, List<String> problems) throws InterruptedException {
        try {
            return Optional.of(new ClusterSecret(api(), secret));
        } catch (IOException e) {
            problems.add("Secret " + secret + " cannot be read: " + e.getMessage());
            return Optional.empty();
        }
    }
}
