package io.kvcluster.e2e.testbed;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The real kubectl, named by {@code e2e.kubectl}. */
public final class Kubectl {
    private static final long LIMIT_SECONDS = 120;

    private final String program;
    private final Path kubeconfig;
    private final String namespace;

    private Kubectl(String program, Path kubeconfig, String namespace) {
        this.program = program;
        this.kubeconfig = kubeconfig;
        this.namespace = namespace;
    }

    /** The exit code and output of a command. */
    public record ExitResult(int exitCode, String output) {}

    public static Kubectl of(Target target) {
        try {
            Path file = Files.createTempFile("kubeconfig", ".yaml");
            file.toFile().deleteOnExit();
            Files.writeString(file, target.kubeconfig());
            return new Kubectl(Settings.text("kubectl").orElseThrow(), file, target.namespace());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a command that must succeed, and returns its output. */
    public String run(String... arguments) {
        ExitResult ended = execute("", arguments);
        if (ended.exitCode() != 0) {
            throw new AssertionError("kubectl " + String.join(" ", arguments) + " ended with " + ended);
        }
        return ended.output();
    }

    /**
     * Runs a command that must fail.
     *
     * @param input its standard input
     */
    public ExitResult fails(String input, String... arguments) {
        ExitResult ended = execute(input, arguments);
        if (ended.exitCode() == 0) {
            throw new AssertionError("kubectl " + String.join(" ", arguments) + " was done: " + ended.output());
        }
        return ended;
    }

    /** Runs the plugin {@code kubectl kv}, whatever its exit code. */
    public ExitResult kv(String... arguments) {
        List<String> command = new ArrayList<>(List.of("timeout", Long.toString(LIMIT_SECONDS), program, "kv"));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--kubeconfig", kubeconfig.toString(), "--namespace", namespace));
        ProcessBuilder plugin = new ProcessBuilder(command);
        plugin.environment().merge("PATH", programDirectories(), (path, first) -> first + File.pathSeparator + path);
        return execute("", plugin);
    }

    /** Returns the directories of {@code kv}, its plugin and kubectl, in the format of {@code PATH}. */
    public static String programDirectories() {
        return Path.of("../bin").toAbsolutePath()
                + File.pathSeparator
                + Path.of(Settings.text("kubectl").orElseThrow())
                        .toAbsolutePath()
                        .resolveSibling("");
    }

    private ExitResult execute(String input, String... arguments) {
        List<String> command =
                new ArrayList<>(List.of(program, "--kubeconfig", kubeconfig.toString(), "--namespace", namespace));
        command.addAll(List.of(arguments));
        return execute(input, new ProcessBuilder(command));
    }

    private ExitResult execute(String input, ProcessBuilder builder) {
        List<String> command = builder.command();
        try {
            Process process = builder.redirectErrorStream(true).start();
            process.getOutputStream().write(input.getBytes(StandardCharsets.UTF_8));
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new AssertionError(command + " did not end within " + LIMIT_SECONDS + " s: " + output);
            }
            return new ExitResult(process.exitValue(), output);
        } catch (IOException e) {
            throw new UncheckedIOException(program + " cannot be run", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }
}
