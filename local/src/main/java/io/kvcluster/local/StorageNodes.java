package io.kvcluster.local;

import io.kvcluster.local.kubelet.ImageCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Builds the command that local mode runs in place of the storage node image. */
public final class StorageNodes {
    /** Default image for a KvCluster that does not specify one. */
    public static final String IMAGE = "kvcluster/storage-node:local";

    private static final String MODULE = "storage-node";
    private static final String PREFIX = "kvcluster/storage-node";
    private static final String MAIN = "io.kvcluster.node.NodeMain";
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
     * Returns the command that runs a storage node from a built checkout, with the AOT cache if this build has one.
     *
     * @throws LocalException if the storage node has not been built
     */
    public static ImageCommand ofCheckout(Path root) {
        BuiltProgram built = BuiltProgram.of(root, MODULE);
        ImageCommand program = of(built.classPath());
        return built.aotCacheFlag().map(program::withJavaFlag).orElse(program);
    }

    /**
     * Creates the AOT cache for later calls of {@link #ofCheckout}, unless this build has one. The training has the
     * lowest CPU priority, and takes about a minute on an idle machine. An interrupt cancels it.
     */
    public static void createAotCache(Path root) {
        BuiltProgram built = BuiltProgram.of(root, MODULE);
        built.createAotCache((java, folder) -> {
            List<String> command = new ArrayList<>(List.of("nice", "-n", "19"));
            command.addAll(java);
            command.addAll(FLAGS);
            Path data = Files.createDirectory(folder.resolve("data"));
            command.addAll(List.of("-cp", built.classPath(), MAIN, "--train", data.toString()));
            return AotCache.awaitSuccess(new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(folder.resolve(AotCache.OUTPUT).toFile())
                    .start());
        });
    }
}
