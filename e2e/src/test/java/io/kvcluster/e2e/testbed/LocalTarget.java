package io.kvcluster.e2e.testbed;

import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvcluster.local.LocalCluster;
import io.kvcluster.local.LocalConfig;
import io.kvcluster.local.StorageNodes;
import io.kvcluster.local.kubelet.RunningPod;
import io.kvcluster.operator.Operator;
import io.kvcluster.operator.OperatorConfig;
import io.kvcluster.operator.security.SecurityDefaults;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;

/**
 * Local mode, with the API server, the kubelet and by default the operator in this JVM. The nodes are separate
 * processes.
 */
final class LocalTarget implements Target {
    private static final Path FOLDER = Path.of("target", "local-cluster");
    private static final Path CHECKOUT = Path.of("..");
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(10);

    private final ActiveFaults active = new ActiveFaults();
    private final boolean operatorIsProcess;
    private LocalCluster cluster;
    private KubernetesClient client;
    /** The in-process operator. If it is a separate process, {@link #program} is used instead. */
    private Operator operator;

    private OperatorProgram program;
    /** For each pod, the active entries of its fault file. */
    private final Map<String, Map<String, String>> injected = new HashMap<>();

    /** @param killsOperator whether the operator is a separate process if {@code e2e.local.operator} is not set */
    LocalTarget(boolean killsOperator) {
        operatorIsProcess = switch (Settings.text("local.operator").orElse(killsOperator ? "process" : "inside")) {
            case "inside" -> false;
            case "process" -> true;
            default -> throw new IllegalArgumentException("e2e.local.operator must be inside or process");
        };
        delete(FOLDER);
        if (Settings.text("local.aotCache").orElse("false").equals("true")) {
            createAotCache();
        }
        start();
    }

    private void start() {
        cluster = call(
                "start of local mode",
                () -> LocalCluster.start(new LocalConfig(
                        FOLDER,
                        LocalConfig.Ports.FREE,
                        LocalConfig.DEFAULT_ZONES,
                        CpuShares.java(FOLDER),
                        List.of(StorageNodes.ofCheckout(CHECKOUT)),
                        this::startedOperator,
                        LocalConfig.DEFAULT_GRACE,
                        /* faultInjection= */ true)));
        injected.clear();
        client = cluster.client();
    }

    /** Fails if that is impossible, which would otherwise go unnoticed, because the nodes only start more slowly. */
    private static void createAotCache() {
        StorageNodes.createAotCache(CHECKOUT);
        if (StorageNodes.ofCheckout(CHECKOUT).javaFlags().stream()
                .noneMatch(flag -> flag.startsWith("-XX:AOTCache="))) {
            throw new IllegalStateException("the nodes' AOT cache was not created; the log gives the cause");
        }
    }

    private AutoCloseable startedOperator(KubernetesClient access) {
        if (operatorIsProcess) {
            program = OperatorProgram.start(
                    CHECKOUT,
                    FOLDER.resolve("kubeconfig").toAbsolutePath(),
                    StorageNodes.IMAGE,
                    FOLDER.resolve("operator.log").toAbsolutePath());
            return program;
        }
        operator = Operator.start(operatorConfig(), access);
        return operator;
    }

    /** Unlike {@code kv local}, the scenarios use the chart's default of peer TLS. Those that need clientAuth set it. */
    private static OperatorConfig operatorConfig() {
        OperatorConfig local = OperatorConfig.inProcess(StorageNodes.IMAGE);
        return new OperatorConfig(
                local.namespaces(),
                local.nodeImage(),
                local.pullSecrets(),
                local.leaderElection(),
                local.httpAddress(),
                local.httpPort(),
                local.console(),
                local.consoleAnywhere(),
                local.consoleServiceAccount(),
                local.allowedHosts(),
                local.operatorNamespace(),
                local.privilegedPods(),
                local.nodeImagePullPolicy(),
                new SecurityDefaults(
                        SecurityDefaults.STANDARD.peerTls(),
                        SecurityDefaults.PLAINTEXT.clientAuth(),
                        CA_ROTATION_CLIENT_WAIT));
    }

    @Override
    public String name() {
        return "local";
    }

    @Override
    public Set<Ability> abilities() {
        Set<Ability> abilities = EnumSet.of(
                Ability.KILL_9,
                Ability.PAUSE,
                Ability.STOP_OPERATOR,
                Ability.STOP_API_SERVER,
                Ability.RESTART_EVERYTHING,
                Ability.PARTITION,
                Ability.ONE_WAY_PARTITION,
                Ability.SLOW_LINK,
                Ability.FULL_DISK,
                Ability.NODE_LOSS,
                Ability.DISK_FAULTS,
                Ability.CLOCK_OFFSET,
                Ability.SHARED_VOLUME,
                Ability.S3,
                Ability.PROXY,
                Ability.THREE_ZONES,
                Ability.LOCAL_MODE);
        if (Boolean.parseBoolean(Settings.text("saturation").orElse("true"))) {
            abilities.add(Ability.SATURATION);
        }
        if (operatorIsProcess) {
            abilities.add(Ability.KILL_OPERATOR);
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
        return call("kubeconfig", () -> Files.readString(cluster.kubeconfig()));
    }

    @Override
    public String namespace() {
        return "default";
    }

    @Override
    public Optional<Target> openSecondNamespace() {
        return Optional.empty();
    }

    @Override
    public Target openNamespace(String suffix, Installation installation) {
        throw new UnsupportedOperationException("local mode does not use Helm");
    }

    @Override
    public void upgradeOperator(Installation installation) {
        throw new UnsupportedOperationException("local mode does not use Helm");
    }

    @Override
    public Optional<String> serviceHost(String service) {
        return Optional.empty();
    }

    @Override
    public List<String> zones() {
        return LocalConfig.DEFAULT_ZONES;
    }

    @Override
    public Map<String, Object> podTemplate() {
        return Map.of(
                "spec",
                Map.of(
                        "containers",
                        List.of(Map.of(
                                "name",
                                "storage-node",
                                "resources",
                                Map.of("limits", Map.of("memory", "512Mi")),
                                "env",
                                List.of(FAST_START_ENV)))));
    }

    @Override
    public Duration patience() {
        return Duration.ofMinutes(3);
    }

    @Override
    public PodAddress reach(Pod pod) {
        return PodAddress.of(pod.getStatus().getPodIP());
    }

    /** In local mode, a fault affects only the process into which it is injected. */
    @Override
    public Set<String> podsOnSameMachine(String pod) {
        return Set.of(pod);
    }

    @Override
    public boolean kill9(String pod) {
        active.removed("resume " + pod);
        Optional<RunningPod> running =
                cluster.pod(pod).filter(found -> found.process().isAlive());
        running.ifPresent(found -> {
            found.process().destroyForcibly();
            awaitExit(found);
        });
        return running.isPresent();
    }

    private static void awaitExit(RunningPod pod) {
        await("end of " + pod.name())
                .atMost(EXIT_TIMEOUT)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> !pod.process().isAlive());
    }

    @Override
    public void pause(String pod) {
        active.injected("resume " + pod, () -> resume(pod));
        cluster.pause(pod);
    }

    @Override
    public void resume(String pod) {
        cluster.resume(pod);
        active.removed("resume " + pod);
    }

    @Override
    public void partition(String pod, Partition how) {
        active.injected("heal " + pod, () -> heal(pod));
        inject(
                pod,
                "peers.cut",
                switch (how) {
                    case BOTH_WAYS -> "both";
                    case OUTGOING -> "to";
                    case INCOMING -> "from";
                });
    }

    @Override
    public void slowDown(String pod, Duration delay) {
        active.injected("heal " + pod, () -> heal(pod));
        inject(pod, "peers.delay-millis", Long.toString(delay.toMillis()));
    }

    @Override
    public void heal(String pod) {
        recover(pod, "peers.cut", "peers.delay-millis");
        active.removed("heal " + pod);
    }

    @Override
    public void fillDisk(String pod) {
        active.injected("freeDisk " + pod, () -> freeDisk(pod));
        inject(pod, "disk.free-bytes", "0");
    }

    @Override
    public void freeDisk(String pod) {
        recover(pod, "disk.free-bytes");
        active.removed("freeDisk " + pod);
    }

    @Override
    public void shiftClock(String pod, Duration offset) {
        active.injected("clock " + pod, () -> shiftClock(pod, Duration.ZERO));
        inject(pod, "clock.offset-millis", Long.toString(offset.toMillis()));
        if (offset.isZero()) {
            active.removed("clock " + pod);
        }
    }

    private void inject(String pod, String fault, String value) {
        injected.computeIfAbsent(pod, _ -> new HashMap<>()).put(fault, value);
        cluster.injectFaults(pod, injected.get(pod));
    }

    private void recover(String pod, String... faults) {
        List.of(faults).forEach(injected.computeIfAbsent(pod, _ -> new HashMap<>())::remove);
        cluster.injectFaults(pod, injected.get(pod));
    }

    @Override
    public void killNode(String pod) {
        RunningPod running = cluster.pod(pod).orElseThrow();
        active.injected("startNode " + pod, () -> startNode(pod));
        cluster.powerOff(pod);
        awaitExit(running);
    }

    @Override
    public Optional<DiskFaults> diskFaults() {
        return Optional.of(new LocalDiskFaults());
    }

    private final class LocalDiskFaults implements DiskFaults {
        private static final String POWER_CUTS = "disk.power-cuts";

        @Override
        public void trackUnsyncedWrites(String pod) {
            inject(pod, POWER_CUTS, Long.toString(powerCuts(pod)));
        }

        @Override
        public void cutPower(List<String> pods) {
            pods.forEach(pod -> inject(pod, POWER_CUTS, Long.toString(powerCuts(pod) + 1)));
            pods.forEach(LocalTarget.this::killNode);
            pods.forEach(pod -> DataDirectory.of(client, namespace(), pod).changeBootId());
        }

        private long powerCuts(String pod) {
            return Long.parseLong(injected.getOrDefault(pod, Map.of()).getOrDefault(POWER_CUTS, "0"));
        }

        @Override
        public int damageLog(String pod, String text) {
            return DataDirectory.of(client, namespace(), pod).damageLog(text);
        }

        @Override
        public Path dataDirectory(String pod) {
            return DataDirectory.of(client, namespace(), pod).path();
        }
    }

    @Override
    public Duration lossDetectionTime() {
        return Duration.ZERO;
    }

    @Override
    public void startNode(String pod) {
        cluster.powerOn(pod);
        active.removed("startNode " + pod);
    }

    @Override
    public Optional<URI> operatorConsole() {
        return Optional.of(
                operatorIsProcess ? program.console() : URI.create("http://127.0.0.1:" + operator.httpPort()));
    }

    @Override
    public List<Pod> operatorPods() {
        return List.of();
    }

    @Override
    public Optional<String> otherNodeImage() {
        return Optional.of(StorageNodes.IMAGE + "-other");
    }

    @Override
    public void killOperator() {
        program.kill9();
    }

    @Override
    public boolean isOperatorReady() {
        return operatorIsProcess ? program.isHealthy() : operator != null;
    }

    @Override
    public void stopOperator() {
        active.injected("startOperator", this::startOperator);
        run("stop of the operator", cluster::stopOperator);
    }

    @Override
    public void startOperator() {
        run("start of the operator", cluster::startOperator);
        active.removed("startOperator");
    }

    @Override
    public void stopApiServer() {
        active.injected("startApiServer", this::startApiServer);
        run("stop of the API server", cluster::stopApi);
    }

    @Override
    public void startApiServer() {
        run("start of the API server", cluster::startApi);
        active.removed("startApiServer");
    }

    @Override
    public void removeFaults() {
        active.removeAll();
    }

    @Override
    public void restartEverything() {
        close();
        start();
    }

    @Override
    public void close() {
        client.close();
        run("stop of local mode", cluster::close);
    }

    private interface Step {
        void run() throws Exception;
    }

    private static void run(String what, Step step) {
        call(what, () -> {
            step.run();
            return true;
        });
    }

    private static <T> T call(String what, Callable<T> step) {
        try {
            return step.call();
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException(what + " failed", e);
        }
    }

    private static void delete(Path folder) {
        if (!Files.exists(folder)) {
            return;
        }
        try (var files = Files.walk(folder)) {
            for (Path file : files.sorted(java.util.Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the folder of an earlier run: " + folder, e);
        }
    }
}
