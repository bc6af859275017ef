package io.kvcluster.client.cli.lock;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;

/** A shell process that kills the command if this JVM is killed or paused. See {@code watchdog.sh}. */
final class Watchdog implements AutoCloseable {
    private final Process process;
    private final String marker;

    private Watchdog(Process process, String marker) {
        this.process = process;
        this.marker = marker;
    }

    /** Returns once the watchdog ignores the signals that a terminal sends to the whole process group. */
    static Watchdog start() throws IOException {
        String marker = "KV_LOCK_" + UUID.randomUUID().toString().replace("-", "");
        Process process = new ProcessBuilder("/bin/sh", "-c", script(), "kv-lock-watchdog", marker)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        if (process.getInputStream().read() < 0) {
            throw new IOException("it exited during startup");
        }
        return new Watchdog(process, marker);
    }

    private static String script() throws IOException {
        try (InputStream in = Objects.requireNonNull(Watchdog.class.getResourceAsStream("watchdog.sh"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** The name of the environment variable that the command must be started with. It is unique, so locks can nest. */
    String marker() {
        return marker;
    }

    void guard(long pid) {
        send("guard " + pid);
    }

    /** Replaces the time at which the command is killed. */
    void killIn(Duration delay) {
        send(String.format(Locale.ROOT, "kill-in %d.%03d", delay.toSeconds(), delay.toMillisPart()));
    }

    /** Lets the watchdog exit without killing any process. */
    void disarm() {
        send("disarm");
    }

    /** Terminates the command's processes, unless the watchdog is disarmed. */
    @Override
    public void close() {
        try {
            process.getOutputStream().close();
        } catch (IOException _) {
            // The watchdog has already exited.
        }
    }

    private void send(String line) {
        try {
            process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.US_ASCII));
            process.getOutputStream().flush();
        } catch (IOException _) {
            // The watchdog has fired or was killed. The supervisor enforces the deadline without it.
        }
    }
}
