package io.kvcluster.local;

import io.kvcluster.local.kubelet.ImageCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/** Builds the command that local mode runs in place of the storage node image. */
public final class StorageNodes {
    /** Default image for a KvCluster that does not specify one. */
    public static final String IMAGE = "kvcluster/storage-node:local";

    private static final String PREFIX = "kvcluster/storage-node";
    private static final String MAIN = "io.kvcluster.node.NodeMain";
    private static final String TRAINING_MAIN = "io.kvcluster.node.training.TrainingRun";
    /** Same JVM flags as the image. The image's entry point script explains them. */
    static final List<String> FLAGS = List.of(
            "-XX:+UseCompactObjectHeaders",
            "-XX:+UseTransparentHugePages",
            "-XX:TrimNativeHeapInterval=60000",
            "-XX:MetaspaceSize=128m",
            "-XX:SweeperThreshold=50",
            "-Dio.netty.allocator.numDirectArenas=2",
            "-Dio.netty.leakDetection.level=disabled",
            "-XX:InlineSmallCode=800",
            "-XX:FreqInlineSize=200",
            "-XX:Tier2InvokeNotifyFreqLog=13",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-AOTAdapterCaching",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "-XX:+ExitOnOutOfMemoryError");

    private StorageNodes() {}

    /** Returns the command that runs a storage node from this class path. */
    public static ImageCommand of(String classPath) {
        return new ImageCommand(PREFIX, FLAGS, classPath, MAIN, Map.of("KV_DATA_DIR", "/data"));
    }

    /**
     * Returns the command that runs a storage node from a built checkout. The first call after each build also creates
     * the AOT cache.
     *
     * @param progress receives a message for the user before the cache is created
     * @throws LocalException if the storage node has not been built
     */
    public static ImageCommand ofCheckout(Path root, Consumer<String> progress) {
        BuiltProgram built = BuiltProgram.of(root, "storage-node");
        ImageCommand program = of(built.classPath());
        return built.aotCacheFlag(
                        () -> progress.accept(
                                "Creating the AOT cache for faster node startup (once per build, about 30 s) ..."),
                        (java, folder) -> runTraining(program, java, folder))
                .map(program::withJavaFlag)
                .orElse(program);
    }

    /** Runs the training run: one node in its own process, as in production, with two peer nodes and clients. */
    private static boolean runTraining(ImageCommand program, List<String> java, Path folder)
            throws IOException, InterruptedException {
        // Use random addresses, because other nodes or another build may be running on this machine.
        ThreadLocalRandom random = ThreadLocalRandom.current();
        String addresses = "127." + random.nextInt(200, 255) + "." + random.nextInt(1, 255);
        List<String> command = new ArrayList<>(List.of(java.getFirst(), "-Xmx256m", "-XX:+UseSerialGC"));
        command.add("-XX:TieredStopAtLevel=1"); // The driver process is short-lived.
        command.addAll(program.javaFlags());
        command.addAll(List.of("-cp", program.classPath(), TRAINING_MAIN, folder.toString(), addresses));
        command.addAll(java);
        command.addAll(program.javaFlags());
        command.addAll(List.of("-cp", program.classPath(), MAIN));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve(AotCache.OUTPUT).toFile())
                .start();
        return AotCache.awaitSuccess(process);
    }
}
