package io.kvcluster.local.kubelet;

import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Configuration of the kubelet.
 *
 * @param folder directory for pod addresses, the process table, logs and ephemeral volumes
 * @param java the {@code java} executable that runs pods
 * @param images the Java program for each container image; the first match is used
 * @param shutdownGrace time that processes have to exit when the kubelet is closed
 * @param faultInjection gives each process a fault file, whose path is in {@code KV_EXPERIMENT_FILE}
 */
public record KubeletConfig(
        Path folder,
        Path java,
        List<ImageCommand> images,
        Duration shutdownGrace,
        boolean faultInjection,
        Clock clock,
        RandomGenerator random) {
    public KubeletConfig {
        folder = folder.toAbsolutePath();
        images = List.copyOf(images);
    }
}
