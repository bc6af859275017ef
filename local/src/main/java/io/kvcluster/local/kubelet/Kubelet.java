package io.kvcluster.local.kubelet;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.builtin.BuiltInKinds;
import io.kvcluster.kubeapi.error.ApiError;
import io.kvcluster.kubeapi.http.PodLogs;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.resource.Resources;
import io.kvcluster.kubeapi.store.Watch;
import io.kvcluster.local.controllers.EventRecorder;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs all scheduled pods. One thread owns the pod state; probes and log copying run on other threads, and probe
 * results are posted back as tasks. While the API server is down, known pods keep running, crashed processes are
 * restarted and status updates are deferred.
 */
public final class Kubelet implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Kubelet.class);
    private static final Duration TICK = Duration.ofMillis(50);
    private static final Duration RESYNC = Duration.ofSeconds(5);

    private final Clock clock;
    private final KubeletConfig config;
    private final LoopbackNetwork loopback;
    private final ProcessTable processes;
    private final LogFiles logs;
    private final Prober prober = new Prober();
    private final FaultFiles faults;
    private final ObjectCache objects = new ObjectCache();
    private final ApiConnection api = new ApiConnection();
    private final WorkerContext context;
    private final Set<PodKey> poweredOff = ConcurrentHashMap.newKeySet();
    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    private final Map<PodKey, PodWorker> workers = new LinkedHashMap<>();
    private final Thread thread;
    private final Thread shutdownHook = new Thread(this::onJvmShutdown, "kubelet-last-resort");
    private volatile List<RunningPod> runningPods = List.of();
    private volatile boolean stopping;

    private Kubelet(KubeletConfig config) throws IOException {
        this.config = config;
        this.clock = config.clock();
        this.processes = new ProcessTable(config.folder().resolve("processes"));
        this.logs = new LogFiles(config.folder().resolve("logs"), clock);
        this.faults = FaultFiles.create(config.folder().resolve("faults"), config.faultInjection());
        this.context = new WorkerContext(
                new Launcher(config.java(), config.images(), faults),
                prober,
                logs,
                processes,
                objects,
                api::report,
                tasks::add);
        int stale = processes.killStale();
        if (stale > 0) {
            LOG.warn("killed {} processes left by an earlier run", stale);
        }
        this.loopback = LoopbackNetwork.open(config.folder().resolve("network.json"), config.random());
        Runtime.getRuntime().addShutdownHook(shutdownHook);
        this.thread = Thread.ofPlatform().name("kubelet").start(this::loop);
    }

    /**
     * Kills processes left by an earlier run and starts the kubelet with no pods.
     *
     * @throws IOException if the state directory cannot be used or no loopback network is free
     */
    public static Kubelet start(KubeletConfig config) throws IOException {
        java.nio.file.Files.createDirectories(config.folder());
        return new Kubelet(config);
    }

    /** Starts syncing pods from this API server. */
    public void connect(Resources resources) {
        EventRecorder events = new EventRecorder(resources, clock, "kubelet");
        Watch watch = resources.watchAll();
        tasks.add(() -> {
            api.open(new ApiConnection.Server(resources, events, watch));
            sync(resources);
        });
    }

    /** Disconnects from the API server. Pods keep running. */
    public void disconnect() {
        tasks.add(api::close);
    }

    /** Returns the pods that have a running process. */
    public List<RunningPod> pods() {
        return runningPods;
    }

    public PodLogs podLogs() {
        return logs;
    }

    public FaultFiles faults() {
        return faults;
    }

    /** Suspends a pod's process with SIGSTOP. */
    public void pause(RunningPod pod) {
        Signals.pause(pod.process());
    }

    /** Resumes a suspended process with SIGCONT. */
    public void resume(RunningPod pod) {
        Signals.resume(pod.process());
    }

    /** Simulates a power failure: kills the pod's process and prevents restarts until {@link #powerOn}. */
    public void powerOff(RunningPod pod) {
        poweredOff.add(new PodKey(pod.namespace(), pod.name()));
        pod.process().toHandle().destroyForcibly();
    }

    /** Ends a simulated power failure, so that the pod can restart. */
    public void powerOn(String namespace, String name) {
        poweredOff.remove(new PodKey(namespace, name));
    }

    private void loop() {
        Instant nextSync = Instant.MIN;
        try {
            while (!stopping) {
                Runnable task = tasks.poll(TICK.toMillis(), TimeUnit.MILLISECONDS);
                while (task != null) {
                    task.run();
                    task = tasks.poll();
                }
                Instant now = clock.instant();
                if (api.hasChanges() || !now.isBefore(nextSync)) {
                    syncIfConnected();
                    nextSync = now.plus(RESYNC);
                }
                step(now);
            }
            shutDown();
        } catch (InterruptedException e) {
            LOG.warn("kubelet interrupted");
            killAll();
        } catch (RuntimeException e) {
            LOG.error("unexpected error in the kubelet; killing all pods", e);
            killAll();
        }
    }

    private void syncIfConnected() {
        api.resources().ifPresent(this::sync);
    }

    private void sync(Resources resources) {
        try {
            objects.refresh(resources);
            Set<PodKey> present = new HashSet<>();
            for (ObjectNode pod : resources.list(BuiltInKinds.POD, "")) {
                if (!Json.text(pod, "spec", "nodeName").isEmpty()) {
                    present.add(PodKey.of(pod));
                    syncPod(pod);
                }
            }
            workers.values().stream()
                    .filter(worker -> !present.contains(worker.key()))
                    .forEach(PodWorker::markRemoved);
            if (objects.takeChanged()) {
                refreshVolumes();
            }
        } catch (ApiError e) {
            LOG.debug("the API server is unavailable: {}", e.getMessage());
        }
    }

    private void syncPod(ObjectNode pod) {
        PodKey key = PodKey.of(pod);
        PodWorker worker = workers.get(key);
        String phase = Json.text(pod, "status", "phase");
        if (worker == null) {
            boolean done = phase.equals("Succeeded") || phase.equals("Failed");
            boolean deleting = pod.path("metadata").has("deletionTimestamp");
            if (!done || deleting) {
                String uid = Json.text(pod, "metadata", "uid");
                workers.put(
                        key,
                        new PodWorker(
                                pod,
                                loopback.address(key.namespace(), key.name()),
                                context,
                                config.folder()
                                        .resolve("pods")
                                        .resolve(key.namespace() + "_" + key.name() + "_" + uid)));
            }
        } else if (worker.uid().equals(Json.text(pod, "metadata", "uid"))) {
            worker.observe(pod);
        } else {
            worker.markRemoved(); // A new pod with the same name waits until the old pod's process has exited.
        }
    }

    private void refreshVolumes() {
        for (PodWorker worker : workers.values()) {
            try {
                worker.refreshVolumes();
            } catch (IOException e) {
                LOG.warn("failed to update the volumes of pod {}: {}", worker.key(), e.getMessage());
            }
        }
    }

    private void step(Instant now) {
        List<RunningPod> running = new ArrayList<>();
        for (PodWorker worker : List.copyOf(workers.values())) {
            worker.step(now, !poweredOff.contains(worker.key()));
            api.writeStatus(worker, now);
            if (worker.isFinished()) {
                finish(worker);
            }
            worker.container()
                    .running()
                    .ifPresent(is -> running.add(new RunningPod(
                            worker.key().namespace(),
                            worker.key().name(),
                            worker.address(),
                            worker.isReady(),
                            worker.isWarmingUp(),
                            worker.pod(),
                            is.process())));
        }
        runningPods = List.copyOf(running);
    }

    /** Completes the deletion of a terminated pod and removes its worker. */
    private void finish(PodWorker worker) {
        boolean deleted = worker.pod().path("metadata").has("deletionTimestamp");
        if (deleted && !worker.isRemoved() && !api.completeDeletion(worker)) {
            return;
        }
        if (deleted || worker.isRemoved()) {
            workers.remove(worker.key());
            try {
                worker.removeVolumes();
            } catch (IOException e) {
                LOG.warn("failed to remove the volumes of pod {}: {}", worker.key(), e.getMessage());
            }
            syncIfConnected();
        }
    }

    private void shutDown() throws InterruptedException {
        api.close();
        Instant now = clock.instant();
        workers.values().forEach(worker -> worker.shutDown(now, config.shutdownGrace()));
        boolean anyRunning = true;
        while (anyRunning) {
            Instant moment = clock.instant();
            anyRunning = false;
            for (PodWorker worker : workers.values()) {
                if (worker.container().running().isPresent()) {
                    worker.step(moment, true);
                    anyRunning = true;
                }
            }
            Thread.sleep(TICK);
        }
        runningPods = List.of();
    }

    /**
     * Shutdown hook for a kubelet that was not closed. Gives pods their grace period, then kills them so that none
     * outlives the JVM.
     */
    private void onJvmShutdown() {
        stopping = true;
        try {
            thread.join(config.shutdownGrace().plusSeconds(5));
        } catch (InterruptedException e) {
            LOG.debug("interrupted during JVM shutdown");
        }
        killAll();
    }

    private void killAll() {
        runningPods.forEach(pod -> pod.process().toHandle().destroyForcibly());
    }

    /** Stops all pods with SIGTERM, then with SIGKILL after the grace period. */
    @Override
    public void close() throws IOException {
        stopping = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        prober.close();
        loopback.close();
        try {
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
        } catch (IllegalStateException e) {
            LOG.debug("kubelet closed during JVM shutdown");
        }
    }
}
