package io.kvcluster.e2e.production;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvcluster.e2e.cluster.Cluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Passes the pods of some clusters to {@link Crashes} every second, because a deleted pod takes its restart count and its logs with it. The
 * logs are kept in {@code target/pod-logs}.
 */
public final class CrashWatch implements AutoCloseable {
    private static final Path FOLDER = Path.of("target", "pod-logs");

    private final List<Cluster> clusters = new CopyOnWriteArrayList<>();
    private final Crashes crashes = new Crashes();
    private final Set<String> previousLogs = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> polling;

    public CrashWatch(Cluster cluster) {
        clusters.add(cluster);
        polling = timer.scheduleWithFixedDelay(() -> tryPoll(false), 0, 1, TimeUnit.SECONDS);
    }

    public void add(Cluster cluster) {
        clusters.add(cluster);
    }

    /** Runs the kill. If it returns true, each of these pods may restart once. */
    public boolean killing(Set<String> names, BooleanSupplier kill) {
        List<Pod> victims = clusters.stream()
                .flatMap(cluster -> cluster.pods().stream())
                .filter(pod -> names.contains(pod.getMetadata().getName()))
                .toList();
        boolean killed = kill.getAsBoolean();
        if (killed) {
            victims.forEach(crashes::killed);
        }
        return killed;
    }

    /** Kills the pod's process, and waits until it has been replaced. */
    public void kill(Cluster cluster, String pod) {
        cluster.restart(
                pod,
                () -> assertThat(killing(Set.of(pod), () -> cluster.target().kill9(pod)))
                        .isTrue());
    }

    /** Returns all crashes so far. The API server and the pods' machines must be up. */
    public List<String> crashes() {
        if (polling.isDone()) {
            throw new IllegalStateException("failed to watch the pods", polling.exceptionNow());
        }
        await("the logs of all pods").atMost(Duration.ofMinutes(2)).until(() -> tryPoll(true));
        return crashes.found();
    }

    /** Returns false if a request failed, which is expected while the API server or a machine is down. */
    private boolean tryPoll(boolean allLogs) {
        try {
            for (Cluster cluster : clusters) {
                List<Pod> pods = cluster.pods();
                pods.forEach(crashes::observe);
                pods.stream().filter(CrashWatch::isRunning).forEach(pod -> readLogs(cluster, pod, allLogs));
            }
            return true;
        } catch (KubernetesClientException _) {
            return false;
        }
    }

    private static boolean isRunning(Pod pod) {
        return pod.getStatus().getContainerStatuses().stream()
                .anyMatch(container -> container.getState().getRunning() != null);
    }

    private void readLogs(Cluster cluster, Pod pod, boolean all) {
        int restarts = Crashes.restarts(pod);
        String process = pod.getMetadata().getUid() + "/" + restarts;
        if (restarts > 0 && !previousLogs.contains(process)) {
            try {
                readLog(cluster, pod, true);
            } catch (KubernetesClientException e) {
                if (e.getCode() != HttpURLConnection.HTTP_BAD_REQUEST) {
                    throw e;
                }
                System.out.println("e2e the kubelet has discarded a log: " + e.getMessage());
            }
            previousLogs.add(process);
        }
        if (all || pod.getMetadata().getDeletionTimestamp() != null) {
            readLog(cluster, pod, false);
        }
    }

    private void readLog(Cluster cluster, Pod pod, boolean previous) {
        String name = pod.getMetadata().getName();
        String log = cluster.target().log(name, previous).orElse(null);
        if (log == null) {
            return; // The pod is gone.
        }
        crashes.observeLog(name, log);
        String file =
                "%s-%s-%d.log".formatted(name, pod.getMetadata().getUid(), Crashes.restarts(pod) - (previous ? 1 : 0));
        try {
            Files.writeString(Files.createDirectories(FOLDER).resolve(file), log);
        } catch (IOException e) {
            throw new UncheckedIOException("failed to save the log of " + name, e);
        }
    }

    /** Prints the crashes, because they may explain why a test ended before it checked them. */
    @Override
    public void close() {
        timer.close();
        tryPoll(true);
        crashes.found().forEach(crash -> System.out.println("e2e crash: " + crash));
    }
}
