package io.kvcluster.e2e.testbed;

import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * An existing Kubernetes cluster, on which the operator is installed with Helm. Processes are killed and paused by
 * hooks or from inside the pod. The latter needs a shared process namespace, because the kernel does not deliver these
 * signals to PID 1 from within its namespace.
 */
class KubernetesTarget implements Target {
    private static final String ZONE_LABEL = "topology.kubernetes.io/zone";

    private final String name;
    private final String kubeconfig;
    private final String namespace;
    private final KubernetesClient client;
    private final OperatorRelease operator;
    private final PodAccess access;
    private final PodShell shell;
    private final List<String> zones;
    private final FaultCommands faultCommands = Settings.faultCommands();
    private final NodeHooks hooks;
    private final ActiveFaults active = new ActiveFaults();

    KubernetesTarget(String name, String kubeconfig) {
        this(name, kubeconfig, "", Installation.current());
    }

    /** @param suffix distinguishes the namespace and the Helm release from those of other targets */
    private KubernetesTarget(String name, String kubeconfig, String suffix, Installation installation) {
        this.name = name;
        this.namespace = Settings.namespace() + suffix;
        this.kubeconfig = kubeconfig;
        this.client = new KubernetesClientBuilder()
                .withConfig(Config.fromKubeconfig(kubeconfig))
                .build();
        this.access = new PodAccess(this::client, Settings.portForward());
        this.shell = new PodShell(client, namespace());
        this.hooks = new NodeHooks(this::machineOf, namespace(), faultCommands::hook, active);
        this.zones = Settings.zones().orElseGet(() -> zonesOf(client));
        client.namespaces()
                .resource(new NamespaceBuilder()
                        .withNewMetadata()
                        .withName(namespace())
                        .endMetadata()
                        .build())
                .serverSideApply();
        this.operator = new OperatorRelease(client, kubeconfig, namespace, suffix);
        if (Settings.installOperator()) {
            operator.install(installation);
        }
    }

    static KubernetesTarget open() {
        Path file = Settings.kubeconfig().orElse(Path.of(System.getProperty("user.home"), ".kube", "config"));
        try {
            return new KubernetesTarget("kubernetes", Files.readString(file));
        } catch (IOException e) {
            throw new UncheckedIOException("the kubeconfig " + file + " cannot be read", e);
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Set<Ability> abilities() {
        Set<Ability> abilities = EnumSet.of(Ability.KILL_9, Ability.PAUSE);
        if (Settings.installOperator()) {
            abilities.add(Ability.STOP_OPERATOR);
            abilities.add(Ability.KILL_OPERATOR);
            abilities.add(Ability.HELM);
        }
        if (Settings.text("earlierTag").isPresent()) {
            abilities.add(Ability.EARLIER_IMAGES);
        }
        if (Settings.text("nodePortHost").isPresent()) {
            abilities.add(Ability.NODE_PORT);
        }
        if (Settings.text("curlImage").isPresent()) {
            abilities.add(Ability.CURL_POD);
        }
        if (faultCommands.hook("apiDown").isPresent()
                && faultCommands.hook("apiUp").isPresent()
                && faultCommands.hook("kill9").isPresent()) {
            abilities.add(Ability.STOP_API_SERVER);
        }
        abilities.addAll(hooks.abilities());
        if (Boolean.getBoolean("e2e.saturation")) {
            abilities.add(Ability.SATURATION);
        }
        if (zones.size() >= 3) {
            abilities.add(Ability.THREE_ZONES);
        }
        if (Settings.text("sharedStorageClass").isPresent()) {
            abilities.add(Ability.SHARED_VOLUME);
        }
        if (Settings.text("sizedStorageClass").isPresent()) {
            abilities.add(Ability.SIZED_VOLUMES);
        }
        if (Settings.text("s3.host").isPresent()) {
            abilities.add(Ability.S3);
            abilities.add(Ability.PROXY);
        }
        if (Settings.auditLog().isPresent()) {
            abilities.add(Ability.READ_AUDIT_LOG);
        }
        if (Settings.text("kubectl").isPresent()) {
            abilities.add(Ability.KUBECTL);
        }
        return abilities;
    }

    @Override
    public KubernetesClient client() {
        return client;
    }

    @Override
    public String kubeconfig() {
        return kubeconfig;
    }

    @Override
    public String namespace() {
        return namespace;
    }

    @Override
    public Optional<Target> openSecondNamespace() {
        return Settings.installOperator()
                ? Optional.of(openNamespace("-second", Installation.current()))
                : Optional.empty();
    }

    @Override
    public Target openNamespace(String suffix, Installation installation) {
        return new KubernetesTarget(name, kubeconfig, suffix, installation);
    }

    @Override
    public void upgradeOperator(Installation installation) {
        operator.install(installation);
    }

    @Override
    public Optional<String> serviceHost(String service) {
        return Optional.of(service + "." + namespace + ".svc");
    }

    @Override
    public List<String> zones() {
        return zones;
    }

    @Override
    public Map<String, Object> podTemplate() {
        return Map.of(
                "spec",
                Map.of(
                        "shareProcessNamespace",
                        true,
                        "containers",
                        List.of(Map.of(
                                "name",
                                "storage-node",
                                "resources",
                                Map.of(
                                        "requests", Map.of("cpu", "100m", "memory", "256Mi"),
                                        "limits", Map.of("memory", "512Mi")),
                                "env",
                                List.of(FAST_START_ENV)))));
    }

    @Override
    public Duration patience() {
        return Duration.ofMinutes(3);
    }

    @Override
    public PodAddress reach(Pod pod) {
        return access.reach(pod);
    }

    @Override
    public Set<String> podsOnSameMachine(String pod) {
        Optional<String> node = Optional.ofNullable(
                        client.pods().inNamespace(namespace()).withName(pod).get())
                .flatMap(found -> Optional.ofNullable(found.getSpec().getNodeName()));
        return client.pods().inNamespace(namespace()).list().getItems().stream()
                .filter(other ->
                        node.isPresent() && node.get().equals(other.getSpec().getNodeName()))
                .map(other -> other.getMetadata().getName())
                .collect(Collectors.toSet());
    }

    @Override
    public boolean kill9(String pod) {
        active.removed("resume " + pod);
        Optional<Hook> hook = faultCommands.hook("kill9");
        if (hook.isPresent()) {
            try {
                hook.get().run(Map.of("pod", pod, "namespace", namespace()));
                return true;
            } catch (IllegalStateException nothingKilled) {
                // The container may be down. A caller that needs the kill asserts the result, and this line shows the
                // cause.
                System.out.println("e2e nothing killed: " + nothingKilled.getMessage());
                return false;
            }
        }
        return shell.signal(pod, "KILL");
    }

    @Override
    public void pause(String pod) {
        active.injected("resume " + pod, () -> resume(pod));
        faultCommands
                .hook("pause")
                .ifPresentOrElse(
                        hook -> hook.run(Map.of("pod", pod, "namespace", namespace())),
                        () -> shell.signalOrThrow(pod, "STOP"));
    }

    @Override
    public void resume(String pod) {
        faultCommands
                .hook("resume")
                .ifPresentOrElse(
                        hook -> hook.run(Map.of("pod", pod, "namespace", namespace())),
                        () -> shell.signalOrThrow(pod, "CONT"));
        active.removed("resume " + pod);
    }

    @Override
    public void partition(String pod, Partition how) {
        hooks.partition(pod, how);
    }

    @Override
    public void slowDown(String pod, Duration delay) {
        hooks.slowDown(pod, delay);
    }

    @Override
    public void heal(String pod) {
        hooks.heal(pod);
    }

    @Override
    public void fillDisk(String pod) {
        hooks.fillDisk(pod);
    }

    @Override
    public void freeDisk(String pod) {
        hooks.freeDisk(pod);
    }

    @Override
    public Optional<DiskFaults> diskFaults() {
        return Optional.empty();
    }

    @Override
    public void shiftClock(String pod, Duration offset) {
        hooks.shiftClock(pod, offset);
    }

    @Override
    public void killNode(String pod) {
        hooks.killNode(pod);
    }

    @Override
    public Duration lossDetectionTime() {
        return Duration.ofMillis(500);
    }

    @Override
    public void startNode(String pod) {
        hooks.startNode(pod);
    }

    @Override
    public Optional<URI> operatorConsole() {
        return Optional.empty();
    }

    @Override
    public List<Pod> operatorPods() {
        return operator.readyPods();
    }

    @Override
    public Optional<String> otherNodeImage() {
        return Settings.text("otherNodeImage");
    }

    @Override
    public void killOperator() {
        operator.kill();
    }

    @Override
    public boolean isOperatorReady() {
        return operator.isReady();
    }

    @Override
    public void stopOperator() {
        active.injected("startOperator", this::startOperator);
        operator.stop();
    }

    @Override
    public void startOperator() {
        operator.start();
        active.removed("startOperator");
    }

    @Override
    public void stopApiServer() {
        active.injected("startApiServer", this::startApiServer);
        faultCommands.hook("apiDown").orElseThrow().run(Map.of());
    }

    @Override
    public void startApiServer() {
        faultCommands.hook("apiUp").orElseThrow().run(Map.of());
        await("API server").atMost(patience()).until(this::isApiServerUp);
        active.removed("startApiServer");
    }

    @Override
    public void removeFaults() {
        active.removeAll();
    }

    @Override
    public void restartEverything() {
        throw new UnsupportedOperationException("a Kubernetes is not restarted by its tests");
    }

    @Override
    public void close() {
        removeFaults();
        access.close();
        if (Settings.installOperator()) {
            operator.uninstall();
        }
        client.close();
    }

    private String machineOf(String pod) {
        return client.pods()
                .inNamespace(namespace)
                .withName(pod)
                .require()
                .getSpec()
                .getNodeName();
    }

    private boolean isApiServerUp() {
        try {
            return client.getKubernetesVersion() != null;
        } catch (KubernetesClientException _) {
            return false;
        }
    }

    private static List<String> zonesOf(KubernetesClient client) {
        return client.nodes().list().getItems().stream()
                .filter(node -> !Boolean.TRUE.equals(node.getSpec().getUnschedulable()))
                .map(Node::getMetadata)
                .map(metadata -> Objects.requireNonNullElse(metadata.getLabels(), Map.<String, String>of())
                        .get(ZONE_LABEL))
                .filter(Objects::nonNull)
                .distinct()
                .sorted()
                .limit(3)
                .toList();
    }
}
