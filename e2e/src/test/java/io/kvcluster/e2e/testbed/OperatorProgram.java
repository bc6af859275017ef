package io.kvcluster.e2e.testbed;

import io.kvcluster.local.OperatorStart;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Runs the operator in a separate process. Like a kubelet, it restarts the process one second after any exit, until it
 * is closed.
 */
final class OperatorProgram implements AutoCloseable {
    private static final long RESTART_DELAY_MILLIS = 1_000;
    private static final long GRACE_SECONDS = 15;
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);

    private final ProcessBuilder program;
    private final int httpPort;
    private final HttpClient http =
            HttpClient.newBuilder().connectTimeout(REQUEST_TIMEOUT).build();
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Thread supervisor = new Thread(this::supervise, "operator-keeper");
    private volatile Process process;

    private OperatorProgram(List<String> inTheCheckout, Path kubeconfig, String nodeImage, Path log) {
        this.httpPort = freePort();
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx192m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow"));
        command.addAll(inTheCheckout);
        this.program = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        program.environment()
                .putAll(Map.of(
                        "KUBECONFIG",
                        kubeconfig.toString(),
                        "KV_NODE_IMAGE",
                        nodeImage,
                        "KV_LEADER_ELECTION",
                        "false",
                        "KV_DEFAULT_CLIENT_AUTH",
                        "Disabled",
                        "KV_CA_ROTATION_CLIENT_WAIT",
                        Target.CA_ROTATION_CLIENT_WAIT.toSeconds() + "s",
                        "KV_CONSOLE_LOGIN",
                        "false",
                        "KV_HTTP_ADDRESS",
                        "127.0.0.1",
                        "KV_HTTP_PORT",
                        Integer.toString(httpPort)));
        this.process = startProcess();
        supervisor.start();
    }

    /** @param checkout the root of a repository that has been built */
    static OperatorProgram start(Path checkout, Path kubeconfig, String nodeImage, Path log) {
        return new OperatorProgram(OperatorStart.ofCheckout(checkout), kubeconfig, nodeImage, log);
    }

    private static int freePort() {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Process startProcess() {
        try {
            return program.start();
        } catch (IOException e) {
            throw new UncheckedIOException("the operator's process", e);
        }
    }

    private void supervise() {
        try {
            while (true) {
                process.waitFor();
                if (closing.await(RESTART_DELAY_MILLIS, TimeUnit.MILLISECONDS)) {
                    return;
                }
                process = startProcess();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Kills the process and waits for it to exit. */
    void kill9() {
        await(process.destroyForcibly());
    }

    private static void await(Process ended) {
        try {
            if (!ended.waitFor(GRACE_SECONDS, TimeUnit.SECONDS)) {
                ended.destroyForcibly().waitFor();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    URI console() {
        return URI.create("http://127.0.0.1:" + httpPort);
    }

    /** Returns true if the readiness and liveness probes pass, so the caches are synced and the informers run. */
    boolean isHealthy() {
        return List.of("/health/ready", "/health/live").stream().allMatch(this::probeSucceeds);
    }

    private boolean probeSucceeds(String path) {
        try {
            return http.send(
                                    HttpRequest.newBuilder(console().resolve(path))
                                            .timeout(REQUEST_TIMEOUT)
                                            .build(),
                                    BodyHandlers.discarding())
                            .statusCode()
                    == 200;
        } catch (IOException _) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Stops the operator gracefully, without restarting it. */
    @Override
    public void close() {
        closing.countDown();
        process.destroy();
        await(process);
        try {
            supervisor.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        process.destroy(); // the supervisor may have started another process during the close
        await(process);
        http.close();
    }
}
