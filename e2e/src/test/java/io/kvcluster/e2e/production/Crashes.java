package io.kvcluster.e2e.production;

import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Finds OOM kills, OutOfMemoryErrors and restarts that the test did not cause, in the pods and logs that it is given. Thread-safe. */
final class Crashes {
    private final Map<String, Pod> podsByUid = new HashMap<>();
    private final Map<String, Integer> killsByUid = new HashMap<>();
    private final Set<String> memoryErrors = new TreeSet<>();

    /** Allows one restart of this pod, but none of a later pod with the same name. */
    synchronized void killed(Pod pod) {
        killsByUid.merge(pod.getMetadata().getUid(), 1, Integer::sum);
    }

    synchronized void observe(Pod pod) {
        podsByUid.merge(pod.getMetadata().getUid(), pod, (old, now) -> restarts(now) > restarts(old) ? now : old);
        if (terminations(pod).anyMatch(end -> "OOMKilled".equals(end.getReason()))) {
            memoryErrors.add(pod.getMetadata().getName() + " was OOMKilled");
        }
    }

    /** A node that runs out of direct memory only logs the error. */
    synchronized void observeLog(String pod, String log) {
        log.lines()
                .filter(line -> line.contains("java.lang.OutOfMemoryError") || line.contains("OutOfDirectMemoryError"))
                .findFirst()
                .ifPresent(line -> memoryErrors.add(pod + " logged " + line));
    }

    synchronized List<String> found() {
        List<String> found = new ArrayList<>(memoryErrors);
        podsByUid.forEach((uid, pod) -> {
            int kills = killsByUid.getOrDefault(uid, 0);
            if (restarts(pod) > kills) {
                found.add("%s has %d restarts after %d kills; last exit: %s"
                        .formatted(
                                pod.getMetadata().getName(),
                                restarts(pod),
                                kills,
                                terminations(pod)
                                        .map(end -> "code " + end.getExitCode() + " at " + end.getFinishedAt())
                                        .findFirst()
                                        .orElse("unknown")));
            }
        });
        return found;
    }

    static int restarts(Pod pod) {
        return pod.getStatus().getContainerStatuses().stream()
                .mapToInt(ContainerStatus::getRestartCount)
                .sum();
    }

    private static Stream<ContainerStateTerminated> terminations(Pod pod) {
        return pod.getStatus().getContainerStatuses().stream()
                .flatMap(container -> Stream.of(container.getState(), container.getLastState()))
                .filter(Objects::nonNull)
                .map(ContainerState::getTerminated)
                .filter(Objects::nonNull);
    }
}
