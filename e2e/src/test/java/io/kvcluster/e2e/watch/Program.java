package io.kvcluster.e2e.watch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.e2e.testbed.Settings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** An external process whose output goes to files. */
final class Program implements AutoCloseable {
    private static final long EXIT_SECONDS = 30;

    private final List<String> command;
    private final Path output;
    private final Path errors;
    private final Process process;

    Program(Path folder, List<String> command) throws IOException {
        this.command = List.copyOf(command);
        this.output = Files.createTempFile(folder, "program", ".out");
        this.errors = Files.createTempFile(folder, "program", ".err");
        this.process = new ProcessBuilder(command)
                .redirectOutput(output.toFile())
                .redirectError(errors.toFile())
                .start();
    }

    /** Returns the path in the property {@code e2e.NAME}, or the name itself. */
    static String binary(String name) {
        return Settings.text(name).orElse(name);
    }

    /** Returns the first line that the program prints for its version option. */
    static String version(Path folder, String name, String option) throws IOException, InterruptedException {
        try (Program program = new Program(folder, List.of(binary(name), option))) {
            assertThat(program.awaitExit()).as("%s", program).isZero();
            return (program.output() + program.errors()).lines().findFirst().orElseThrow();
        }
    }

    String output() {
        return read(output);
    }

    String errors() {
        return read(errors);
    }

    boolean isRunning() {
        return process.isAlive();
    }

    int awaitExit() throws InterruptedException {
        assertThat(process.waitFor(EXIT_SECONDS, TimeUnit.SECONDS))
                .as("exit of %s", this)
                .isTrue();
        return process.exitValue();
    }

    private static String read(Path file) {
        try {
            return new String(Files.readAllBytes(file), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Also waits for the child processes, which may still write to the folder. */
    @Override
    public void close() {
        List<ProcessHandle> all = Stream.concat(Stream.of(process.toHandle()), process.descendants())
                .toList();
        process.destroy();
        for (ProcessHandle each : all) {
            each.onExit()
                    .completeOnTimeout(each, EXIT_SECONDS, TimeUnit.SECONDS)
                    .join()
                    .destroyForcibly();
        }
    }

    @Override
    public String toString() {
        return String.join(" ", command) + "\n" + output() + errors();
    }
}
