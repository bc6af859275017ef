package io.kvcluster.local;

import io.kvcluster.local.kubelet.ImageCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/** The program that local mode runs for the storage pod's image. */
public final class StorageNodes {
    /** The image that a KvCluster gets when it names none. */
    public static final String IMAGE = "kvcluster/storage-node:local";

    private static final String PREFIX = "kvcluster/storage-node";
    private static final String MAIN = "io.kvcluster.node.NodeMain";
    private static final String REHEARSAL = "io.kvcluster.node.training.TrainingRun";
    /** As in the image, whose entry point says why. */
    static final List<String> FLAGS = List.of(
            "-XX:+UseCompactObjectHeaders",
            "-XX:+UseTransparentHugePages",
            "-XX:TrimNativeHeapInterval=60000",
            "-Dio.grpc.netty.shaded.io.netty.allocator.numDirectArenas=2",
            "-Dio.grpc.netty.shaded.io.netty.leakDetection.level=disabled",
            "-XX:InlineSmallCode=800",
            "-XX:FreqInlineSize=200",
            "-XX:Tier2InvokeNotifyFreqLog=13",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-AOTAdapterCaching",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "-XX:+ExitOnOutOfMemoryError");

    private StorageNodes() {}

    /** The program on this class path. */
    public static ImageCommand of(String classPath) {
        return new ImageCommand(PREFIX, FLAGS, classPath, MAIN, Map.of("KV_DATA_DIR", "/data"));
    }

    /**
     * The program of a built checkout. The first call for each build also makes its start cache.
     *
     * @param progress takes a sentence for the user when the call takes long
     * @throws LocalException when the program is not there
     */
    public static ImageCommand ofCheckout(Path root, Consumer<String> progress) {
        BuiltProgram built = BuiltProgram.of(root, "storage-node");
        ImageCommand program = of(built.classPath());
        return built.startFlag(
                        () -> progress.accept(
                                "preparing a fast start of storage nodes, once for this build (about 30 s)"),
                        (java, folder) -> rehearse(program, java, folder))
                .map(program::with)
                .orElse(program);
    }

    /** Runs one node as a process, as in production, with two other nodes and clients. */
    private static boolean rehearse(ImageCommand program, List<String> java, Path folder)
            throws IOException, InterruptedException {
        // random addresses: other nodes, and another build, may run on this machine
        ThreadLocalRandom random = ThreadLocalRandom.current();
        String addresses = "127." + random.nextInt(200, 255) + "." + random.nextInt(1, 255);
        List<String> command = new ArrayList<>(List.of(java.getFirst(), "-Xmx256m", "-XX:+UseSerialGC"));
        command.add("-XX:TieredStopAtLevel=1"); // the process around that node is short-lived
        command.addAll(program.javaFlags());
        command.addAll(List.of("-cp", program.classPath(), REHEARSAL, folder.toString(), addresses));
        command.addAll(java);
        command.addAll(program.javaFlags());
        command.addAll(List.of("-cp", program.classPath(), MAIN));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve(StartCache.OUTPUT).toFile())
                .start();
        return StartCache.succeeds(process);
    }
}
