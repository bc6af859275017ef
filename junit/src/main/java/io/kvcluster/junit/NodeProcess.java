package io.kvcluster.junit;

import com.google.common.collect.EvictingQueue;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A temporary node in a child process (ADR 66). Thread-safe. */
final class NodeProcess {
    static final String HOST = "127.0.0.1";

    private static final System.Logger LOG = System.getLogger(NodeProcess.class.getName());
    private static final String JAVA_HOME = "kvcluster.java.home";
    private static final int NODE_JAVA = 25;
    private static final int START_SECONDS = 120;
    private static final int LOG_LINES = 20;
    private static final Pattern READY =
            Pattern.compile("event=ready grpcPort=(\\d+) httpPort=(\\d+) redisPort=(\\d+)");

    /** These variables are meant for the JVM of the tests, and may attach a debugger or an agent. */
    private static final Pattern FOREIGN_VARIABLE =
            Pattern.compile("KV_.*|JAVA_TOOL_OPTIONS|JDK_JAVA_OPTIONS|_JAVA_OPTIONS");

    private static final List<String> FLAGS = List.of(
            "-Xms64m",
            "-Xmx512m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:+ExitOnOutOfMemoryError",
            "--sun-misc-unsafe-memory-access=allow");

    record Ports(int grpc, int http, int redis) {}

    private final Process process;
    private final CompletableFuture<Ports> ports = new CompletableFuture<>();

    /** Guarded by itself. */
    private final Queue<String> log = EvictingQueue.create(LOG_LINES);

    private NodeProcess(Process process) {
        this.process = process;
    }

    /** Blocks until the node serves. */
    static NodeProcess start() {
        try {
            Path java = java();
            NodeFiles files = NodeFiles.create();
            NodeProcess node;
            try {
                node = new NodeProcess(command(java, files).start());
            } catch (IOException e) {
                files.delete();
                throw e;
            }
            Runtime.getRuntime().addShutdownHook(new Thread(() -> node.discard(files), "kv-test-store-stop"));
            Thread.ofPlatform().daemon().name("kv-test-store-log").start(node::readLog);
            node.awaitReady();
            return node;
        } catch (IOException e) {
            throw new IllegalStateException("failed to start the store: " + e.getMessage(), e);
        }
    }

    private static Path java() throws IOException {
        String home = System.getProperty(JAVA_HOME, "");
        if (home.isEmpty() && Runtime.version().feature() < NODE_JAVA) {
            throw new IOException("the tests run on Java " + Runtime.version().feature() + ", but the store needs "
                    + NODE_JAVA + " or newer; set the system property " + JAVA_HOME + " to such an installation");
        }
        return Path.of(home.isEmpty() ? System.getProperty("java.home") : home, "bin", "java");
    }

    private static ProcessBuilder command(Path java, NodeFiles files) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(java.toString())
                .directory(files.directory().toFile())
                .redirectErrorStream(true);
        builder.command().addAll(FLAGS);
        builder.command().addAll(List.of("-jar", files.unpack().toString(), "--temporary"));
        builder.environment().keySet().removeIf(FOREIGN_VARIABLE.asMatchPredicate());
        builder.environment()
                .putAll(Map.of(
                        "KV_ALLOW_ANONYMOUS", "true",
                        "KV_BIND_ADDRESS", HOST,
                        "KV_LOOPS", "1",
                        "KV_CLIENT_PORT", "0",
                        "KV_HTTP_PORT", "0",
                        "KV_RESP_PORT", "0"));
        return builder;
    }

    private void awaitReady() throws IOException {
        try {
            ports.get(START_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            process.destroyForcibly();
            throw new IOException("interrupted", e);
        } catch (ExecutionException | TimeoutException e) {
            process.destroyForcibly();
            throw new IOException(
                    (e instanceof TimeoutException ? "it was not ready after " + START_SECONDS + " s" : "it has exited")
                            + recentLog(),
                    e);
        }
    }

    private void readLog() {
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                synchronized (log) {
                    log.add(line);
                }
                LOG.log(line.contains(" level=ERROR ") ? System.Logger.Level.ERROR : System.Logger.Level.DEBUG, line);
                Matcher ready = READY.matcher(line);
                if (ready.find()) {
                    ports.complete(new Ports(
                            Integer.parseInt(ready.group(1)),
                            Integer.parseInt(ready.group(2)),
                            Integer.parseInt(ready.group(3))));
                }
            }
        } catch (IOException e) {
            LOG.log(System.Logger.Level.DEBUG, "the store's output was closed", e);
        }
        ports.completeExceptionally(new IOException("the store has exited"));
    }

    Ports ports() {
        return ports.join();
    }

    /** For the end of an error message. */
    String recentLog() {
        synchronized (log) {
            return "\nThe last lines of the store's log:\n" + String.join("\n", log);
        }
    }

    private void discard(NodeFiles files) {
        try {
            process.destroyForcibly().onExit().join();
            files.delete();
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "failed to delete " + files.directory(), e);
        }
    }
}
