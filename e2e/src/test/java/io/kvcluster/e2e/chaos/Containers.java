package io.kvcluster.e2e.chaos;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvcluster.e2e.cluster.Cluster;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Records the start of every storage container, because a deleted pod takes its status with it. */
final class Containers implements AutoCloseable {
    private final Instant origin = Instant.now();
    private final long originNanos = System.nanoTime();
    private final Set<Start> starts = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> polling;

    /** @param nanos the start on the clock of the history; Kubernetes rounds it down to a second */
    record Start(String pod, String address, long nanos) {}

    Containers(Cluster cluster) {
        polling = timer.scheduleWithFixedDelay(() -> poll(cluster), 0, 2, TimeUnit.SECONDS);
    }

    private void poll(Cluster cluster) {
        try {
            cluster.pods().forEach(this::observe);
        } catch (KubernetesClientException _) {
            // The API server is down. A later poll finds the containers that started meanwhile.
        }
    }

    private void observe(Pod pod) {
        for (ContainerStatus container : pod.getStatus().getContainerStatuses()) {
            var running = container.getState().getRunning();
            if (running != null && pod.getStatus().getPodIP() != null) {
                Duration sinceOrigin = Duration.between(origin, Instant.parse(running.getStartedAt()));
                starts.add(new Start(
                        pod.getMetadata().getName(), pod.getStatus().getPodIP(), originNanos + sinceOrigin.toNanos()));
            }
        }
    }

    List<Start> starts() {
        if (polling.isDone()) {
            throw new IllegalStateException("failed to watch the containers", polling.exceptionNow());
        }
        return List.copyOf(starts);
    }

    @Override
    public void close() {
        timer.close();
    }
}
