package io.kvcluster.local;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import io.kvcluster.kubeapi.builtin.BuiltInKinds;
import io.kvcluster.kubeapi.kind.ResourceKind;
import io.kvcluster.kubeapi.resource.Resources;
import io.kvcluster.local.kubelet.Kubelet;
import io.kvcluster.local.kubelet.KubeletConfig;
import io.kvcluster.local.kubelet.RunningPod;
import io.kvcluster.security.Token;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Kubernetes cluster on one machine: an API server with controllers, a kubelet that runs pods as processes, and the
 * operator. The API server and the operator can be stopped and started independently.
 *
 * <p>Objects and data persist in the state directory across restarts. Query methods are thread-safe; call all other
 * methods from one thread.
 */
public final class LocalCluster implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LocalCluster.class);

    private final LocalConfig config;
    private final Clock clock = Clock.systemUTC();
    private final Deque<AutoCloseable> closeables = new ConcurrentLinkedDeque<>();
    private final Kubelet kubelet;
    private final ExposedService exposedService;

    /** New for each run, because another user could listen on the API's port in between and receive the old one. */
    private final Token apiToken = Token.generate();

    private int apiPort;
    private volatile @Nullable ControlPlane api;
    private @Nullable RunningOperator operator;
    private boolean closed;

    private record RunningOperator(AutoCloseable operator, KubernetesClient client) {}

    private LocalCluster(LocalConfig config) throws Exception {
        this.config = config;
        this.apiPort = config.ports().api();
        try {
            register(StateDirectoryLock.acquire(config.stateDirectory()));
            this.kubelet = register(Kubelet.start(new KubeletConfig(
                    config.stateDirectory(),
                    config.java(),
                    config.images(),
                    config.shutdownGrace(),
                    config.faultInjection(),
                    clock,
                    RandomGenerator.getDefault())));
            this.exposedService = register(new ExposedService(kubelet, config.ports()));
        } catch (Exception e) {
            closeAll(closeables);
            throw e;
        }
    }

    private <T extends AutoCloseable> T register(T part) {
        closeables.push(part);
        return part;
    }

    /**
     * Starts all components and returns once the API server accepts requests.
     *
     * @throws LocalException if a port or the state directory is in use; nothing is left running
     * @throws IOException if the state directory cannot be read or written
     */
    public static LocalCluster start(LocalConfig config) throws Exception {
        LocalCluster cluster = new LocalCluster(config);
        try {
            cluster.startApi();
            cluster.startOperator();
            return cluster;
        } catch (Exception e) {
            cluster.close();
            throw e;
        }
    }

    /** Starts the API server and its controllers with the stored objects. */
    public void startApi() throws IOException {
        if (api != null) {
            return;
        }
        ControlPlane started;
        try {
            started = ControlPlane.start(config.stateDirectory(), apiPort, apiToken, kubelet.podLogs(), clock);
        } catch (BindException e) {
            throw LocalException.cannotListen("the Kubernetes API", apiPort, "--api-port", e);
        }
        api = started;
        apiPort = started.server().port();
        Bootstrap.run(started.resources(), config.zones(), clock.instant());
        kubelet.connect(started.resources());
        Kubeconfig.write(kubeconfig(), started.server().url(), apiToken);
    }

    /** Stops the API server and its controllers. Pods keep running. */
    public void stopApi() throws IOException {
        ControlPlane running = api;
        api = null;
        kubelet.disconnect();
        if (running != null) {
            running.close();
        }
    }

    public void startOperator() throws Exception {
        if (operator == null) {
            KubernetesClient client = client();
            try {
                operator = new RunningOperator(config.operator().start(client), client);
            } catch (Exception e) {
                client.close();
                throw e;
            }
        }
    }

    public void stopOperator() throws Exception {
        RunningOperator running = operator;
        operator = null;
        if (running != null) {
            running.operator().close();
            running.client().close();
        }
    }

    /** Returns a new Kubernetes client for namespace {@code default}. The caller must close it. */
    public KubernetesClient client() {
        return new KubernetesClientBuilder()
                .withHttpClientFactory(new JdkHttpClientFactory())
                .withConfig(new ConfigBuilder()
                        .withMasterUrl(url())
                        .withOauthToken(apiToken.reveal())
                        .withNamespace("default")
                        .withAutoConfigure(false)
                        .build())
                .build();
    }

    public String url() {
        return "http://127.0.0.1:" + apiPort;
    }

    /** Returns the path of the kubeconfig file. */
    public Path kubeconfig() {
        return config.stateDirectory().resolve("kubeconfig");
    }

    /** Returns the localhost port that forwards to the HTTP port of the exposed Service. */
    public int httpPort() {
        return exposedService.httpPort();
    }

    /** Returns the localhost port that forwards to the gRPC port of the exposed Service. */
    public int grpcPort() {
        return exposedService.grpcPort();
    }

    /**
     * Returns the listeners of a pair of ports. The first pair is always open; open each further pair only once.
     *
     * @throws LocalException if a port is in use or out of range
     */
    ExposedService openPorts(int pair) {
        try {
            return pair == 0 ? exposedService : listen(config.ports().pair(pair));
        } catch (IllegalArgumentException e) {
            throw new LocalException("no ports for KvCluster number " + (pair + 1) + ": " + e.getMessage(), e);
        }
    }

    ExposedService openFreePorts() {
        return listen(LocalConfig.Ports.FREE);
    }

    private ExposedService listen(LocalConfig.Ports ports) {
        try {
            return register(new ExposedService(kubelet, ports));
        } catch (IOException e) {
            throw new LocalException("cannot open the ports of a KvCluster: " + e, e);
        }
    }

    LocalConfig config() {
        return config;
    }

    /** @throws LocalException if the API server is stopped */
    public ResourceKind kvClusterKind() {
        return resources()
                .catalog()
                .all()
                .filter(kind -> kind.kind().equals("KvCluster"))
                .findFirst()
                .orElseThrow();
    }

    /**
     * Returns in-process access to the API objects, bypassing HTTP.
     *
     * @throws LocalException if the API server is stopped
     */
    public Resources resources() {
        ControlPlane running = api;
        if (running == null) {
            throw new LocalException("the API server is stopped");
        }
        return running.resources();
    }

    /** Forwards the localhost HTTP and gRPC ports to the ready pods of this Service. */
    public void expose(String namespace, String service) {
        ObjectNode found = resources().get(BuiltInKinds.SERVICE, namespace, service);
        exposedService.expose(found);
    }

    /** Returns the pods that have a running process. */
    public List<RunningPod> pods() {
        return kubelet.pods();
    }

    /** Returns the running pod with this name in namespace {@code default}. */
    public Optional<RunningPod> pod(String name) {
        return kubelet.pods().stream()
                .filter(pod -> pod.namespace().equals("default") && pod.name().equals(name))
                .findFirst();
    }

    /** Returns the loopback address of a running pod. */
    public String podIp(String name) {
        return requirePod(name).address();
    }

    /** Kills a pod's process with SIGKILL, as the OOM killer would. The kubelet restarts it. */
    public void kill9(String name) {
        requirePod(name).process().toHandle().destroyForcibly();
    }

    /**
     * Simulates a power failure of the pod's machine. The process is killed and is not restarted until {@link
     * #powerOn}. Its volumes are kept.
     */
    public void powerOff(String name) {
        kubelet.powerOff(requirePod(name));
    }

    /** Ends a simulated power failure. The pod restarts with its existing volumes. */
    public void powerOn(String name) {
        kubelet.powerOn("default", name);
    }

    /** Suspends a pod's process with SIGSTOP. */
    public void pause(String name) {
        kubelet.pause(requirePod(name));
    }

    /** Resumes a suspended process with SIGCONT. */
    public void resume(String name) {
        kubelet.resume(requirePod(name));
    }

    /**
     * Replaces the faults injected into a running pod and waits until the pod has applied them. An empty map clears all
     * faults. Faults persist across pod restarts.
     *
     * @param faults names and values in the format of the node's fault file (ADR 13)
     * @throws IllegalStateException if fault injection is disabled, or the pod does not apply the faults in time
     */
    public void injectFaults(String name, Map<String, String> faults) {
        kubelet.faults().inject(requirePod(name), faults);
    }

    private RunningPod requirePod(String name) {
        return pod(name)
                .orElseThrow(() ->
                        new LocalException("pod \"" + name + "\" is not running in namespace default; running pods: "
                                + kubelet.pods().stream().map(RunningPod::name).toList()));
    }

    /**
     * Stops the operator, then the pods (SIGTERM, then SIGKILL after the grace period), then the API server.
     * Idempotent.
     */
    @Override
    public void close() throws Exception {
        if (closed) {
            return;
        }
        closed = true;
        try {
            stopOperator();
        } finally {
            ControlPlane running = api;
            api = null;
            closeAll(closeables);
            if (running != null) {
                running.close();
            }
        }
    }

    private static void closeAll(Deque<AutoCloseable> parts) throws Exception {
        while (!parts.isEmpty()) {
            try {
                parts.pop().close();
            } catch (IOException e) {
                LOG.warn("error during shutdown: {}", e.getMessage());
            }
        }
    }
}
