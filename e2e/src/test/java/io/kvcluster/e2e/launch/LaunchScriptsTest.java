package io.kvcluster.e2e.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the scripts with a real JVM, which {@code -version} stops before the main class. */
class LaunchScriptsTest {
    @TempDir
    Path folder;

    private record Result(int exitCode, String output) {}

    @ParameterizedTest
    @CsvSource({
        "node, '', Serial",
        "node, -XX:+UseG1GC, G1",
        "node, -XX:-UseSerialGC -XX:+UseParallelGC, Parallel",
        "node, -XX:+UseCompressedOops -XX:+DisableExplicitGC, Serial",
        "operator, '', Serial",
        "operator, -XX:+UseG1GC, G1"
    })
    void javaOptionsSelectTheCollector(String program, String options, String collector) throws Exception {
        Result result = entrypoint(program, "max", options + " -XX:+AlwaysActAsServerClassMachine -Xlog:gc");
        assertThat(result.output()).contains("Using " + collector);
        assertThat(result.exitCode()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"536870912, 204", "137438953472, 4096", "max, 409", "9223372036854771712, 409"})
    void theHeapFollowsTheMemoryLimit(String limit, String heap) throws Exception {
        Result result = entrypoint("node", limit, "-XX:-AlwaysPreTouch");
        assertThat(result.output()).contains("heapMiB=" + heap + " ");
        assertThat(result.exitCode()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"1073741824, '', Serial", "1342177280, '', G1", "1342177280, -XX:+UseSerialGC, Serial"})
    void theCollectorFollowsTheMemoryLimit(String limit, String options, String collector) throws Exception {
        Result result = entrypoint("node", limit, options + " -Xlog:gc");
        assertThat(result.output()).contains("Using " + collector);
        assertThat(result.exitCode()).isZero();
    }

    @Test
    void localModeRefusesOtherOperatingSystems() throws Exception {
        Files.setPosixFilePermissions(
                Files.writeString(folder.resolve("uname"), "#!/bin/sh\necho Darwin\n"),
                PosixFilePermissions.fromString("rwx------"));
        Result result = run(Map.of(), "../bin/kv", "local", "status");
        assertThat(result.output()).contains("local mode requires Linux, but this is Darwin");
        assertThat(result.exitCode()).isEqualTo(1);
    }

    @Test
    void aRuntimeIsEnoughToRunButNotToBuild() throws Exception {
        Path jre = Files.createDirectories(folder.resolve("jre/bin")).getParent();
        Files.createSymbolicLink(jre.resolve("bin/java"), Path.of(System.getProperty("java.home"), "bin/java"));
        Files.writeString(jre.resolve("release"), "JAVA_VERSION=\"25.0.1\"\n");
        Map<String, String> environment = Map.of("JAVA_HOME", jre.toString());

        assertThat(run(environment, "../build/jdk25", "--runtime").output()).isEqualTo(jre + "\n");
        assertThat(run(environment, "../build/jdk25").output()).doesNotContain(jre.toString());
    }

    @Test
    void aBuildLeavesTheJarsOfARunningClusterIntact() throws Exception {
        Files.createDirectory(folder.resolve("build"));
        for (String name : List.of("Makefile", "build/jdk25", "pom.xml")) {
            Files.copy(Path.of("..", name), folder.resolve(name));
        }
        Path jar =
                Files.createDirectories(folder.resolve("storage-node/target")).resolve("storage-node.jar");
        FileTime built = Files.getLastModifiedTime(Files.writeString(jar, "running"));

        try (InputStream running = Files.newInputStream(jar)) {
            // Every target that runs Maven depends on this one.
            Result result = run(Map.of(), "make", "-C", folder.toString(), "jdk");
            assertThat(result.exitCode()).as(result.output()).isZero();
            assertThat(jar).hasContent("running");
            assertThat(Files.getLastModifiedTime(jar)).isEqualTo(built);

            Files.writeString(jar, "rebuilt");
            assertThat(running).hasContent("running");
        }
    }

    private Result entrypoint(String program, String limit, String options) throws IOException, InterruptedException {
        Files.writeString(folder.resolve("memory.max"), limit);
        String script = Files.readString(Path.of("../docker", program + "-entrypoint.sh"))
                .replace("/sys/fs/cgroup", folder.toString())
                .replace("/app/", folder + "/");
        return run(Map.of("JAVA_OPTS", options + " -version"), "sh", "-c", script);
    }

    private Result run(Map<String, String> environment, String... command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(environment);
        builder.environment()
                .put("PATH", folder + ":" + System.getProperty("java.home") + "/bin:" + System.getenv("PATH"));
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.waitFor(), output);
    }
}
