package io.kvcluster.local;

import io.kvcluster.kubeapi.builtin.BuiltInKinds;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.ResourceKind;
import io.kvcluster.kubeapi.resource.WriteOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Creates the operator's AOT cache, which shortens recovery after an operator crash. In the training run, the operator
 * creates the pods of one KvCluster on a temporary API server. The operator image build runs this class.
 */
public final class OperatorStart {
    private static final String MAIN = "io.kvcluster.operator.OperatorMain";
    private static final String CLUSTER = """
            {"apiVersion": "kvcluster.io/v1beta1", "kind": "KvCluster", "metadata": {"name": "rehearsal"}, "spec": {}}""";
    private static final long POLL_INTERVAL_MILLIS = 100;
    private static final long TIMEOUT_MILLIS = 120_000;

    private OperatorStart() {}

    /** Takes two arguments: the operator's class path and the cache file to create. Exits with code 1 on failure. */
    public static void main(String[] arguments) {
        boolean made =
                AotCache.create(Path.of(arguments[1]), (java, folder) -> runTraining(arguments[0], java, folder));
        System.exit(made ? 0 : 1);
    }

    /**
     * Returns the {@code java} arguments that run the operator from a built checkout. The first call after each build
     * creates the AOT cache, which takes about 20 seconds.
     *
     * @return JVM flags, class path and main class
     * @throws LocalException if the operator has not been built
     */
    public static List<String> ofCheckout(Path root) {
        BuiltProgram built = BuiltProgram.of(root, "operator");
        String classPath = built.classPath();
        built.createAotCache((java, folder) -> runTraining(classPath, java, folder));
        return Stream.concat(built.aotCacheFlag().stream(), Stream.of("-cp", classPath, MAIN))
                .toList();
    }

    private static boolean runTraining(String classPath, List<String> java, Path folder) throws Exception {
        Path output = folder.resolve(AotCache.OUTPUT);
        // No images are configured, so pods are created but stay Pending.
        LocalConfig config =
                LocalConfig.of(folder.resolve("cluster"), LocalConfig.Ports.FREE, List.of(), OperatorLauncher.NONE);
        try (LocalCluster cluster = LocalCluster.start(config)) {
            ResourceKind kind = cluster.resources()
                    .catalog()
                    .findByKind("kvcluster.io/v1beta1", "KvCluster")
                    .orElseThrow();
            cluster.resources()
                    .create(
                            kind,
                            "default",
                            Json.parseYamlDocuments(CLUSTER).getFirst(),
                            new WriteOptions(false, "rehearsal", false, WriteOptions.UnknownFields.STRICT));
            Process operator = start(classPath, java, cluster.kubeconfig(), output);
            boolean works = awaitPods(cluster, operator);
            operator.toHandle().destroy(); // Graceful shutdown: the JVM writes the cache on exit.
            boolean ended = operator.waitFor(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
            operator.destroyForcibly();
            return works && ended;
        }
    }

    private static Process start(String classPath, List<String> java, Path kubeconfig, Path output) throws IOException {
        List<String> command = new ArrayList<>(java);
        command.addAll(List.of(
                "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow", "-cp", classPath, MAIN));
        ProcessBuilder program =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        program.environment()
                .putAll(Map.of(
                        "KUBECONFIG",
                        kubeconfig.toString(),
                        "KV_OPERATOR_NAMESPACE",
                        "default",
                        "KV_OPERATOR_POD",
                        "rehearsal",
                        "KV_HTTP_ADDRESS",
                        "127.0.0.1",
                        "KV_HTTP_PORT",
                        "0"));
        return program.start();
    }

    private static boolean awaitPods(LocalCluster cluster, Process operator) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
        while (cluster.resources().list(BuiltInKinds.POD, "default").isEmpty()) {
            if (System.nanoTime() - end > 0 || operator.waitFor(POLL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS)) {
                return false;
            }
        }
        return true;
    }
}
