package io.kvcluster.local.kubelet;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Manages one file per pod that lists the faults for its process to inject (ADR 13). The files exist only if fault
 * injection is enabled.
 */
public final class FaultFiles {
    private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(30);
    private static final long POLL_INTERVAL_MILLIS = 10;

    private final @Nullable Path folder;

    private FaultFiles(@Nullable Path folder) {
        this.folder = folder;
    }

    /** Deletes the fault files of earlier runs, so that all pods start without faults. */
    static FaultFiles create(Path folder, boolean enabled) throws IOException {
        if (!enabled) {
            return new FaultFiles(null);
        }
        Files.createDirectories(folder);
        try (Stream<Path> files = Files.list(folder)) {
            for (Path old : files.toList()) {
                Files.delete(old);
            }
        }
        return new FaultFiles(folder);
    }

    Optional<Path> pathFor(PodKey pod) {
        return Optional.ofNullable(folder).map(in -> in.resolve(pod.namespace() + "_" + pod.name()));
    }

    /**
     * Replaces the pod's faults and waits until its process confirms them.
     *
     * @throws IllegalStateException if fault injection is disabled or the process does not confirm in time
     */
    public void inject(RunningPod pod, Map<String, String> faults) {
        Path file = pathFor(new PodKey(pod.namespace(), pod.name()))
                .orElseThrow(() -> new IllegalStateException("fault injection is not enabled for this local cluster"));
        String text = new TreeMap<>(faults)
                .entrySet().stream()
                        .map(fault -> fault.getKey() + "=" + fault.getValue() + "\n")
                        .collect(Collectors.joining());
        try {
            Path fresh = file.resolveSibling(file.getFileName() + ".new");
            Files.writeString(fresh, text);
            Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            awaitApplied(pod, file.resolveSibling(file.getFileName() + ".applied"), text);
        } catch (IOException e) {
            throw new UncheckedIOException("failed to inject faults into pod " + pod.name(), e);
        }
    }

    private static void awaitApplied(RunningPod pod, Path applied, String text) throws IOException {
        long end = System.nanoTime() + APPLY_TIMEOUT.toNanos();
        while (!Files.exists(applied) || !Files.readString(applied).equals(text)) {
            if (System.nanoTime() > end || !pod.process().isAlive()) {
                throw new IllegalStateException("pod " + pod.name() + " did not apply the injected faults: " + text);
            }
            try {
                Thread.sleep(POLL_INTERVAL_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(
                        "interrupted while waiting for pod " + pod.name() + " to apply the injected faults");
            }
        }
    }
}
