package io.kvcluster.local.kubelet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Manages the lifecycle of one pod, including restarts. {@link #step} checks the process and the clock and performs any
 * action that is due, without blocking. Confined to the kubelet thread.
 */
final class PodWorker {
    private static final Duration START_RETRY_DELAY = Duration.ofMillis(500);

    private final PodKey key;
    private final String address;
    private final WorkerContext context;
    private final Volumes volumes;
    private final Container container;
    private ObjectNode pod;
    private @Nullable ProbeState startup;
    private @Nullable ProbeState liveness;
    private @Nullable ProbeState readiness;
    private boolean started;
    private boolean ready;
    private @Nullable Termination termination;
    private boolean removed;
    private boolean finished;

    /** Deadlines for sending SIGTERM and SIGKILL to a terminating process. */
    private record Termination(Instant terminateAt, Instant killAt, boolean terminated) {}

    PodWorker(ObjectNode pod, String address, WorkerContext context, Path folder) {
        this.key = PodKey.of(pod);
        this.pod = pod;
        this.address = address;
        this.context = context;
        this.volumes = new Volumes(folder);
        JsonNode before = Json.at(pod, "status", "containerStatuses").path(0);
        boolean ranBefore = before.path("state").has("running")
                || before.path("restartCount").asInt(0) > 0;
        this.container = new Container(before.path("restartCount").asInt(0) + (ranBefore ? 1 : 0));
    }

    PodKey key() {
        return key;
    }

    ObjectNode pod() {
        return pod;
    }

    String address() {
        return address;
    }

    Container container() {
        return container;
    }

    boolean isStarted() {
        return started;
    }

    boolean isReady() {
        return ready && container.running().isPresent() && termination == null;
    }

    /** Returns whether the pod is a storage node that serves requests, but is not ready yet. */
    boolean isWarmingUp() {
        return started && !ready && termination == null && readiness != null && readiness.isWarmingUp();
    }

    /** Returns whether the pod's process has exited and will not be restarted. */
    boolean isFinished() {
        return finished;
    }

    boolean isRemoved() {
        return removed;
    }

    String uid() {
        return Json.text(pod, "metadata", "uid");
    }

    void observe(ObjectNode newest) {
        pod = newest;
    }

    /** Records that the pod object no longer exists. The next step kills the process without a grace period. */
    void markRemoved() {
        removed = true;
    }

    void refreshVolumes() throws IOException {
        volumes.refresh(pod, context.objects());
    }

    void removeVolumes() throws IOException {
        volumes.remove();
    }

    private JsonNode containerSpec() {
        return Json.at(pod, "spec", "containers").path(0);
    }

    private boolean shouldTerminate() {
        return removed || pod.path("metadata").has("deletionTimestamp");
    }

    /**
     * @param powered false during a simulated power failure, when no process starts and a deleted pod stays in
     *     Terminating
     */
    void step(Instant now, boolean powered) {
        if (finished) {
            return;
        }
        Optional<Container.Running> running = container.running();
        if (running.isPresent() && !running.get().process().isAlive()) {
            onProcessExit(running.get(), now);
        } else if (running.isPresent()) {
            supervise(running.get(), now);
        } else if (!powered && !removed) {
            container.markWaiting("MachineOff", "the pod's machine is powered off", now);
        } else if (shouldTerminate()) {
            finished = true;
        } else if (container.mayStart(now)) {
            start(now);
        }
    }

    private void onProcessExit(Container.Running exited, Instant now) {
        context.processes().remove(key.toString());
        container.markTerminated(exited, now);
        started = false;
        ready = false;
        termination = null;
        int code = exited.process().exitValue();
        String policy = Json.text(pod, "spec", "restartPolicy");
        boolean restart = policy.equals("Always") || policy.isEmpty() || policy.equals("OnFailure") && code != 0;
        if (shouldTerminate() || !restart) {
            finished = true;
        } else {
            context.events().report(pod, false, "BackOff", "Container exited with code " + code + ", restarting it");
        }
    }

    private void supervise(Container.Running running, Instant now) {
        if (shouldTerminate() && termination == null) {
            beginTermination(now, preStop(), grace());
            context.events().report(pod, true, "Killing", "Stopping container " + Json.text(containerSpec(), "name"));
        }
        if (termination != null) {
            sendDueSignals(running, termination, now);
            return;
        }
        probe(running, now);
    }

    private Duration grace() {
        if (removed) {
            return Duration.ZERO;
        }
        return Duration.ofSeconds(
                Json.at(pod, "metadata", "deletionGracePeriodSeconds").asLong(30));
    }

    /** Only {@code sleep} preStop hooks are supported, because there is no container to run a command in. */
    private Duration preStop() {
        long seconds = Json.at(containerSpec(), "lifecycle", "preStop", "sleep", "seconds")
                .asLong(0);
        return removed ? Duration.ZERO : Duration.ofSeconds(seconds);
    }

    private void beginTermination(Instant now, Duration preStop, Duration grace) {
        Instant killAt = now.plus(grace);
        Instant terminateAt = now.plus(preStop);
        termination = new Termination(terminateAt.isAfter(killAt) ? killAt : terminateAt, killAt, false);
    }

    private void sendDueSignals(Container.Running running, Termination end, Instant now) {
        if (!end.terminated() && !now.isBefore(end.terminateAt())) {
            // Avoid Process.destroy, which also closes the streams and would lose the final log lines.
            running.process().toHandle().destroy();
            termination = new Termination(end.terminateAt(), end.killAt(), true);
        }
        if (removed || !now.isBefore(end.killAt())) {
            running.process().toHandle().destroyForcibly();
        }
    }

    /** Starts graceful termination for cluster shutdown, skipping the preStop hook. */
    void shutDown(Instant now, Duration gracePeriod) {
        removed = false;
        container.running().ifPresent(running -> {
            if (running.process().isAlive()) {
                resumeFrozen(running.process());
            }
            beginTermination(now, Duration.ZERO, gracePeriod);
        });
    }

    /** A suspended process cannot handle SIGTERM. */
    private void resumeFrozen(Process process) {
        try {
            Signals.resume(process);
        } catch (IllegalStateException e) {
            context.events().report(pod, true, "Killing", "Container has already exited");
        }
    }

    private void start(Instant now) {
        try {
            JsonNode spec = containerSpec();
            requireSingleContainer();
            startup = probeState("startupProbe", now);
            liveness = probeState("livenessProbe", now);
            readiness = probeState("readinessProbe", now);
            Map<String, Path> mounts = volumes.prepare(pod, spec, context.objects());
            ProcessBuilder builder = context.launcher().prepare(pod, spec, address, mounts, context.objects());
            Process process = Launcher.start(builder);
            context.processes().record(key.toString(), process.toHandle());
            context.logs().capture(key.namespace(), key.name(), process);
            container.markStarted(process, now);
            started = startup == null;
            ready = started && readiness == null;
            context.events().report(pod, true, "Started", "Started container " + Json.text(spec, "name"));
        } catch (ContainerStartException e) {
            if (!container.waitingMessage().equals(e.getMessage())) {
                context.events().report(pod, false, e.reason(), String.valueOf(e.getMessage()));
            }
            container.markWaiting(e.reason(), String.valueOf(e.getMessage()), now.plus(START_RETRY_DELAY));
        } catch (IOException e) {
            context.events().report(pod, false, "Failed", "Error: " + e.getMessage());
            container.markWaiting(
                    "RunContainerError", String.valueOf(e.getMessage()), now.plus(Container.MAX_BACK_OFF));
        }
    }

    private void requireSingleContainer() throws ContainerStartException {
        if (Json.at(pod, "spec", "containers").size() != 1
                || !Json.at(pod, "spec", "initContainers").isEmpty()) {
            throw new ContainerStartException(
                    "CreateContainerError",
                    "local mode supports only pods with exactly one container and no init containers");
        }
    }

    private @Nullable ProbeState probeState(String name, Instant now) throws ContainerStartException {
        JsonNode probe = containerSpec().path(name);
        return probe.isObject() ? new ProbeState(ProbeSpec.of(probe, containerSpec()), now) : null;
    }

    private void probe(Container.Running running, Instant now) {
        if (!started && startup != null) {
            runProbeIfDue(startup, running, now);
            started = startup.hasSucceeded();
            ready = started && readiness == null;
            restartIfFailed(startup, "Startup", now);
            return;
        }
        if (readiness != null) {
            runProbeIfDue(readiness, running, now);
            if (readiness.hasSucceeded()) {
                ready = true;
            } else if (readiness.hasFailed() && ready) {
                ready = false;
                context.events().report(pod, false, "Unhealthy", "Readiness probe failed: " + readiness.lastFailure());
            }
        }
        if (liveness != null) {
            runProbeIfDue(liveness, running, now);
            restartIfFailed(liveness, "Liveness", now);
        }
    }

    private void runProbeIfDue(ProbeState probe, Container.Running running, Instant now) {
        if (probe.startIfDue(now)) {
            context.prober()
                    .probe(
                            probe.spec(),
                            address,
                            result -> context.kubeletThread().accept(() -> {
                                if (container.running().filter(running::equals).isPresent()) {
                                    probe.record(result);
                                }
                            }));
        }
    }

    private void restartIfFailed(ProbeState probe, String name, Instant now) {
        if (probe.hasFailed() && termination == null) {
            context.events().report(pod, false, "Unhealthy", name + " probe failed: " + probe.lastFailure());
            context.events()
                    .report(
                            pod,
                            true,
                            "Killing",
                            "Container " + Json.text(containerSpec(), "name") + " failed "
                                    + name.toLowerCase(java.util.Locale.ROOT) + " probe, will be restarted");
            beginTermination(now, Duration.ZERO, grace());
        }
    }
}
