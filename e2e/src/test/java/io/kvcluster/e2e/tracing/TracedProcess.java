package io.kvcluster.e2e.tracing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A JVM with the agent attached and none of its instrumentation or exporters disabled. */
final class TracedProcess implements AutoCloseable {
    static final Path AGENT =
            Path.of("target", "agent", "opentelemetry-javaagent.jar").toAbsolutePath();
    static final Path LOG_CONFIGURATION =
            Path.of("../storage-node/src/main/resources/logback.xml").toAbsolutePath();

    private final Process process;
    private final Path log;

    TracedProcess(Class<?> main, Map<String, String> environment, OtlpReceiver receiver, Path directory)
            throws IOException {
        assertThat(AGENT).as("the agent, which Maven's package phase copies").exists();
        log = directory.resolve(main.getSimpleName() + ".log");
        ProcessBuilder builder = new ProcessBuilder(List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-javaagent:" + AGENT,
                        "-Dlogback.configurationFile=" + LOG_CONFIGURATION,
                        "-cp",
                        System.getProperty("java.class.path"),
                        main.getName()))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("OTEL_"));
        builder.environment().putAll(environment);
        builder.environment().put("OTEL_EXPORTER_OTLP_ENDPOINT", receiver.endpoint());
        builder.environment().put("OTEL_BSP_SCHEDULE_DELAY", "100");
        process = builder.start();
    }

    String log() throws IOException {
        return Files.readString(log);
    }

    /** Returns the exit code. */
    int awaitExit() throws IOException, InterruptedException {
        assertThat(process.waitFor(120, TimeUnit.SECONDS)).as(log()).isTrue();
        return process.exitValue();
    }

    /** The agent flushes its exporters on SIGTERM. */
    void stop() throws IOException, InterruptedException {
        process.destroy();
        awaitExit();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
