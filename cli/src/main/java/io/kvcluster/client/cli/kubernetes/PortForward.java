package io.kvcluster.client.cli.kubernetes;

import io.kvcluster.client.KvClientConfig;
import io.kvcluster.client.cli.common.Caller;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One run of {@code kubectl port-forward} to the gRPC port of a pod. */
final class PortForward implements AutoCloseable {
    private static final long START_SECONDS = 15;
    private static final long STOP_SECONDS = 2;
    private static final Pattern LISTENING = Pattern.compile("Forwarding from 127\\.0\\.0\\.1:(\\d{1,5}) ");

    /** Stops its arguments when its input closes, which happens even if this JVM is killed. */
    private static final String SUPERVISOR = """
            trap '' HUP INT QUIT ALRM USR1 USR2
            "$@" < /dev/null &
            exec > /dev/null 2>&1
            read -r _
            kill $!
            wait
            """;

    private final String pod;
    private final Process process;
    private final CompletableFuture<Integer> port = new CompletableFuture<>();

    /** Starts kubectl, and does not wait for it. */
    PortForward(Kubectl kubectl, String pod) throws IOException {
        List<String> line = new ArrayList<>(List.of("/bin/sh", "-c", SUPERVISOR, "kv-port-forward"));
        line.addAll(kubectl.commandLine(
                "port-forward", "--address=127.0.0.1", "pod/" + pod, ":" + KvClientConfig.DEFAULT_PORT));
        this.pod = pod;
        this.process = Caller.withEnvironment(new ProcessBuilder(line))
                .redirectErrorStream(true)
                .start();
        Thread.ofPlatform().daemon().name("kv-port-forward").start(this::readOutput);
    }

    private void readOutput() {
        String last = "kubectl port-forward has exited";
        try (BufferedReader output = process.inputReader()) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                Matcher listening = LISTENING.matcher(line);
                if (listening.lookingAt()) {
                    port.complete(Integer.valueOf(listening.group(1)));
                }
                last = line;
            }
        } catch (IOException e) {
            last = String.valueOf(e.getMessage());
        }
        port.completeExceptionally(new IOException(last));
        stop();
    }

    /** Waits until kubectl listens, and returns its port on the loopback interface. */
    int port() throws IOException, InterruptedException {
        try {
            return port.get(START_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            String cause = e.getCause() == null ? "" : e.getCause().getMessage();
            throw new IOException("pod " + pod + " cannot be reached: " + cause, e);
        } catch (TimeoutException e) {
            throw new IOException(
                    "pod " + pod + " cannot be reached: kubectl port-forward did not start within " + START_SECONDS
                            + " s",
                    e);
        }
    }

    private void stop() {
        try {
            process.getOutputStream().close();
        } catch (IOException _) {
            // The shell has already exited.
        }
    }

    /** Waits for kubectl to exit, so that its port is released before the command exits. */
    @Override
    public void close() {
        stop();
        try {
            boolean _ = process.waitFor(STOP_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
