package io.kvcluster.e2e.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.authentication.TokenRequest;
import io.fabric8.kubernetes.api.model.authentication.TokenRequestBuilder;
import io.fabric8.kubernetes.client.LocalPortForward;
import io.fabric8.kubernetes.client.dsl.PodResource;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.testbed.PodAddress;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.security.Token;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Collects everything that the operator and the nodes of a cluster publish, and searches it for the cluster's secrets. */
public final class LeakCheck implements AutoCloseable {
    private static final int CONSOLE_PORT = 8080;

    private final Cluster cluster;
    private final Target target;
    private final SecretSearch search = new SecretSearch();
    /** The collected texts, by source. */
    private final Map<String, StringBuilder> outputs = new TreeMap<>();

    private final InProcessLog inProcessLog = new InProcessLog();

    public LeakCheck(Cluster cluster) {
        this.cluster = cluster;
        this.target = cluster.target();
    }

    public void addSecret(String name, Token token) {
        search.add(name, token);
    }

    /** Adds the output of another program. */
    public void addOutput(String source, String text) {
        outputs.computeIfAbsent(source, _ -> new StringBuilder()).append(text).append('\n');
    }

    /** Call it before each step that replaces a secret or a pod. */
    public void collect() {
        for (String suffix : List.of("ca", "node", "admin")) {
            cluster.secret(suffix).ifPresent(files -> search.addFiles(cluster.name() + "-" + suffix, files));
        }
        addOutput(
                "KvCluster",
                Serialization.asJson(
                        Cluster.generic(target).withName(cluster.name()).require()));
        for (Class<? extends HasMetadata> kind : List.of(Event.class, Pod.class, StatefulSet.class, ConfigMap.class)) {
            addOutput(
                    kind.getSimpleName(),
                    Serialization.asJson(target.client()
                            .resources(kind)
                            .inNamespace(target.namespace())
                            .list()));
        }
        for (NodeClient node : cluster.nodes()) {
            addOutput("node log", pod(node.name()).getLog());
            addOutput("node metrics", node.plaintext().getPath("/metrics").text());
            addOutput("node status", node.getPath("/status").text());
        }
        collectOperator();
    }

    private void collectOperator() {
        addOutput("operator log", inProcessLog.drain());
        target.operatorConsole().ifPresent(console -> collectConsole(console.getHost(), console.getPort(), Map.of()));
        for (Pod operator : target.operatorPods()) {
            PodResource pod = pod(operator.getMetadata().getName());
            addOutput("operator log", pod.getLog());
            try (LocalPortForward forward = pod.portForward(CONSOLE_PORT, InetAddress.getLoopbackAddress(), 0)) {
                collectConsole(
                        InetAddress.getLoopbackAddress().getHostAddress(),
                        forward.getLocalPort(),
                        consoleLogin(operator));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Returns the header with a token for the console; none for an earlier release. */
    private Map<String, String> consoleLogin(Pod operator) {
        TokenRequest request = new TokenRequestBuilder()
                .withNewSpec()
                .withAudiences("kvcluster.io/console")
                .endSpec()
                .build();
        return operator.getSpec().getContainers().getFirst().getEnv().stream()
                .filter(variable -> variable.getName().equals("KV_CONSOLE_SERVICE_ACCOUNT"))
                .findFirst()
                .map(account -> target.client()
                        .serviceAccounts()
                        .inNamespace(target.namespace())
                        .withName(account.getValue())
                        .tokenRequest(request))
                .map(issued ->
                        Map.of("Authorization", "Bearer " + issued.getStatus().getToken()))
                .orElse(Map.of());
    }

    private void collectConsole(String host, int port, Map<String, String> login) {
        NodeClient console = new NodeClient("operator", new PodAddress(host, port, 0));
        addOutput("operator metrics", console.getPath("/metrics").text());
        String path = "/clusters/" + target.namespace() + "/" + cluster.name();
        for (String page : List.of("/clusters", path, path + "/nodes", path + "/ring")) {
            addOutput("console", console.getPath(page, login).text());
        }
    }

    private PodResource pod(String name) {
        return target.client().pods().inNamespace(target.namespace()).withName(name);
    }

    /** Collects again and asserts that no secret was published. It then publishes one, which the same search must find. */
    public void assertNoLeak() {
        collect();
        Map.of(
                        "node log",
                        "event=started",
                        "node metrics",
                        "kvstore_",
                        "node status",
                        cluster.name(),
                        "operator log",
                        cluster.name(),
                        "operator metrics",
                        cluster.name(),
                        "console",
                        cluster.name() + "-",
                        "Event",
                        cluster.name(),
                        "Pod",
                        Cluster.CONTAINER)
                .forEach((source, expected) -> assertThat(
                                String.valueOf(outputs.get(source)).contains(expected))
                        .as("the collected %s contains %s", source, expected)
                        .isTrue());
        assertThat(leaks()).as("secrets by the output that contains them").isEmpty();

        Token planted = Token.generate();
        search.add("planted", planted);
        // Only the encoded form, which has no marker and so does not fail the check of a concurrent scenario.
        cluster.annotate(
                "example.com/planted",
                Base64.getEncoder().encodeToString(planted.reveal().getBytes(UTF_8)));
        collect();
        assertThat(leaks()).containsEntry("KvCluster", Set.of("planted"));
    }

    private Map<String, Set<String>> leaks() {
        return Maps.filterValues(
                new TreeMap<>(Maps.transformValues(outputs, text -> search.find(text.toString()))),
                found -> !found.isEmpty());
    }

    @Override
    public void close() {
        inProcessLog.close();
    }
}
