package io.kvcluster.e2e.bench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.cluster.Spec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Starts and observes the node processes of a benchmark. Methods that use the processes themselves need local mode. */
public final class BenchNodes {
    private static final String MARKER = "-Dbench.cluster=";
    private static final Pattern HISTOGRAM_TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");
    private static final Pattern HISTOGRAM_FILLER = Pattern.compile("(\\d+) +\\S*jdk\\.internal\\.vm\\.Filler");
    private static final Duration IDLE_CPU_PER_SECOND = Duration.ofMillis(400);

    private BenchNodes() {}

    /** Three members with the default partition count and peer TLS, the optimizing compiler, and 512 MiB each. */
    public static Spec spec(String cluster) {
        Map<String, Object> container =
                Map.of("name", Cluster.CONTAINER, "resources", Map.of("limits", Map.of("memory", "512Mi")));
        Spec spec = new Spec(Map.of(
                "storage",
                Map.of("size", "10Gi", "reclaim", "Delete"),
                "podTemplate",
                Map.of("spec", Map.of("containers", List.of(container)))));
        return marked(spec, cluster);
    }

    /** Lets {@link #processes} find the nodes of a spec that sets no {@code JAVA_OPTS}. */
    public static Spec marked(Spec spec, String cluster) {
        return spec.withEnv("JAVA_OPTS", MARKER + cluster);
    }

    public static List<ProcessHandle> processes(Cluster cluster) {
        List<ProcessHandle> nodes = ProcessHandle.current()
                .descendants()
                .filter(process -> arguments(process).contains(MARKER + cluster.name()))
                .sorted()
                .toList();
        assertThat(nodes).as("node processes of %s", cluster.name()).isNotEmpty();
        return nodes;
    }

    /** {@link ProcessHandle.Info#arguments} omits long command lines. */
    private static List<String> arguments(ProcessHandle process) {
        try {
            return List.of(Files.readString(Path.of("/proc", Long.toString(process.pid()), "cmdline"))
                    .split("\0"));
        } catch (IOException _) {
            return List.of(); // The process has exited.
        }
    }

    /** Restricts the cluster's nodes to a range of cores, such as {@code 0-3}. */
    public static void pin(Cluster cluster, String cores) {
        processes(cluster).forEach(process -> pin(process, cores));
    }

    /** {@code taskset} fails if one of the process's threads exits meanwhile, so it is repeated. */
    public static void pin(ProcessHandle process, String cores) {
        ProcessBuilder taskset = new ProcessBuilder(
                        "taskset", "--all-tasks", "--cpu-list", "--pid", cores, Long.toString(process.pid()))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        await("process " + process.pid() + " is restricted to cores " + cores)
                .until(() -> taskset.start().waitFor() == 0);
    }

    public static Duration cpuTime(Cluster cluster) {
        double seconds = cluster.nodes().stream()
                .mapToDouble(node -> node.metrics().value("process_cpu_seconds_total"))
                .sum();
        return Duration.ofMillis(Math.round(seconds * 1_000));
    }

    /** Waits for compaction and snapshots to end, so that they do not slow down the next measurement. */
    public static void awaitIdle(Cluster cluster) {
        AtomicReference<Duration> last = new AtomicReference<>(cpuTime(cluster));
        await(cluster.name() + " is idle")
                .atMost(Duration.ofMinutes(10))
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> {
                    Duration now = cpuTime(cluster);
                    return now.minus(last.getAndSet(now)).compareTo(IDLE_CPU_PER_SECOND) < 0;
                });
    }

    /** Returns the first node's heap usage after a full garbage collection. */
    public static long liveHeapBytes(Cluster cluster) throws IOException {
        return liveBytes(heapHistogram(processes(cluster).getFirst()));
    }

    /** Returns the objects that survive a full garbage collection, by class. */
    public static String heapHistogram(ProcessHandle node) throws IOException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        Process process = new ProcessBuilder(
                        jcmd, "-J-XX:TieredStopAtLevel=1", Long.toString(node.pid()), "GC.class_histogram")
                .redirectErrorStream(true)
                .start();
        return new String(process.getInputStream().readAllBytes(), UTF_8);
    }

    /** Omits fillers, which are the gaps that most full collections leave, up to 5% of the old generation. */
    public static long liveBytes(String histogram) {
        Matcher total = HISTOGRAM_TOTAL.matcher(histogram);
        assertThat(total.find()).as("jcmd: %s", histogram).isTrue();
        long fillers = HISTOGRAM_FILLER
                .matcher(histogram)
                .results()
                .mapToLong(row -> Long.parseLong(row.group(1)))
                .sum();
        return Long.parseLong(total.group(1)) - fillers;
    }

    /** Returns the greatest value of the metric on the nodes. */
    public static double greatest(List<NodeClient> nodes, String metric) {
        return nodes.stream()
                .flatMap(node -> node.metrics().named(metric).stream())
                .max(Double::compare)
                .orElseThrow(() -> new AssertionError("no node reports " + metric));
    }
}
