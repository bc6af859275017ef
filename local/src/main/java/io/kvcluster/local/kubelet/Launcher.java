package io.kvcluster.local.kubelet;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.Quantity;
import io.kvcluster.kubeapi.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Builds the process for a container: the image's command line, JVM memory flags derived from the memory limit, and the
 * environment.
 */
final class Launcher {
    private static final long MIB = 1 << 20;
    private static final long DEFAULT_HEAP_MIB = 192;
    private static final long DEFAULT_DIRECT_MIB = 96;
    private static final long METASPACE_MIB = 128;
    private static final long CODE_MIB = 96;
    private static final int DIRECT_ARENAS = 2;
    private static final List<String> INHERITED_VARIABLES =
            List.of("PATH", "HOME", "LANG", "LC_ALL", "TZ", "JAVA_HOME", "USER");

    /** Variable with additional JVM flags, as in the image's entry point. */
    private static final String JAVA_OPTS_VARIABLE = "JAVA_OPTS";

    private final Path java;
    private final List<ImageCommand> images;
    private final FaultFiles faults;

    Launcher(Path java, List<ImageCommand> images, FaultFiles faults) {
        this.java = java;
        this.images = List.copyOf(images);
        this.faults = faults;
    }

    /**
     * @throws ContainerStartException if the image is unknown or the container uses a feature that local mode does not
     *     support
     */
    ProcessBuilder prepare(
            JsonNode pod, JsonNode container, String podIp, Map<String, Path> mounts, ObjectCache objects)
            throws ContainerStartException {
        ImageCommand image = image(Json.text(container, "image"));
        if (!container.path("command").isEmpty()) {
            throw new ContainerStartException(
                    "CreateContainerError",
                    "local mode does not support overriding the image's command; remove the container's command field");
        }
        Map<String, String> given = ContainerEnvironment.of(pod, container, podIp, objects);
        List<String> command = new ArrayList<>();
        command.add(java.toString());
        command.addAll(memoryFlags(Json.text(container, "resources", "limits", "memory")));
        command.addAll(image.javaFlags());
        if (mounts.containsKey("/tmp")) {
            // The files of a killed process are then deleted with its pod.
            command.add("-Djava.io.tmpdir=" + mounts.get("/tmp"));
        }
        command.addAll(Stream.of(given.getOrDefault(JAVA_OPTS_VARIABLE, "").split("\\s+"))
                .filter(flag -> !flag.isEmpty())
                .toList());
        command.addAll(List.of("-cp", image.classPath(), image.mainClass()));
        container
                .path("args")
                .forEach(arg -> command.add(Volumes.rewrite(ContainerEnvironment.expand(arg.asText(), given), mounts)));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        Map<String, String> environment = builder.environment();
        environment.keySet().retainAll(INHERITED_VARIABLES);
        image.environment().forEach((name, value) -> environment.put(name, Volumes.rewrite(value, mounts)));
        given.forEach((name, value) -> environment.put(name, Volumes.rewrite(value, mounts)));
        environment.put("HOSTNAME", Json.text(pod, "metadata", "name"));
        environment.put("KV_BIND_ADDRESS", podIp);
        faults.pathFor(PodKey.of(pod)).ifPresent(file -> environment.put("KV_EXPERIMENT_FILE", file.toString()));
        return builder;
    }

    private ImageCommand image(String name) throws ContainerStartException {
        for (ImageCommand image : images) {
            if (image.matches(name)) {
                return image;
            }
        }
        throw new ContainerStartException(
                "ErrImagePull",
                "local mode cannot run image \"" + name + "\"; supported images: "
                        + images.stream().map(ImageCommand::image).toList());
    }

    /** Splits the memory limit as the image's entry point does: 40% heap and 15% direct memory, within fixed bounds. */
    static List<String> memoryFlags(String limit) {
        long heap = DEFAULT_HEAP_MIB;
        long direct = DEFAULT_DIRECT_MIB;
        if (!limit.isEmpty()) {
            long mib = Quantity.getAmountInBytes(Quantity.parse(limit)).longValue() / MIB;
            heap = Math.clamp(mib * 40 / 100, 96, 4096);
            direct = Math.max(64, mib * 15 / 100);
        }
        return List.of(
                "-Xmx" + heap + "m",
                "-XX:MaxDirectMemorySize=" + direct + "m",
                "-XX:MaxMetaspaceSize=" + METASPACE_MIB + "m",
                "-XX:ReservedCodeCacheSize=" + CODE_MIB + "m",
                "-Dio.netty.allocator.numDirectArenas=" + DIRECT_ARENAS,
                "-XX:+UseSerialGC");
    }

    static Process start(ProcessBuilder builder) throws IOException {
        Process process = builder.start();
        process.getOutputStream().close();
        return process;
    }
}
