package io.kvcluster.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.security.TestVolumes;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.PeerTlsStage;
import io.kvcluster.resolver.ConflictResolver;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node process that cannot start must exit, so that Kubernetes restarts it. Its HTTP server already runs at that point. */
@Tag("tier2")
class StartupFailureIT {
    private static final String FAULT = "test.fault";

    @TempDir
    Path directory;

    /** Fails while the node loads it, in the way that the system property selects. */
    public static final class FailingResolver implements ConflictResolver {
        @Override
        public String name() {
            switch (System.getProperty(FAULT)) {
                case "error" -> throw new AssertionError("planted");
                case "checked" -> FailingResolver.<RuntimeException>throwUndeclared(new Exception("planted"));
                case "unloggable" -> throw new UnloggableError();
                default -> {
                    Thread.ofPlatform().start(() -> {
                        throw new NoClassDefFoundError("planted");
                    });
                    return new CompletableFuture<String>().join();
                }
            }
            return "failing";
        }

        @SuppressWarnings("unchecked")
        private static <T extends Throwable> void throwUndeclared(Throwable thrown) throws T {
            throw (T) thrown;
        }

        @Override
        public byte[] merge(byte[] key, byte[] one, byte[] other) {
            return one;
        }
    }

    /** Makes the log statement itself fail, as exhausted memory does. */
    static final class UnloggableError extends Error {
        private static final long serialVersionUID = 1;

        @Override
        public String getMessage() {
            throw new OutOfMemoryError("planted");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "error, AssertionError: planted",
        "checked, Exception: planted",
        "other-thread, NoClassDefFoundError: planted",
        "unloggable, event=starting"
    })
    void aFailureOnAnyThreadExitsTheProcess(String fault, String logged) throws Exception {
        writeResolverJar();

        assertThat(runUntilExit("-D" + FAULT + "=" + fault)).contains(logged).doesNotContain("event=started");
    }

    @Test
    void insufficientDirectMemoryExitsTheProcess() throws Exception {
        assertThat(runUntilExit("-XX:MaxDirectMemorySize=1m")).contains("event=start-failed", "OutOfMemoryError");
    }

    @ParameterizedTest
    @CsvSource({
        "TLS, file, it is not a directory",
        "Lua scripts, file/below, it is not a directory",
        "Lua scripts, /proc, it is not writable"
    })
    void anUnusableDirectoryForNativeLibrariesIsExplained(String feature, String name, String cause) throws Exception {
        Files.createFile(directory.resolve("file"));
        Path unusable = directory.resolve(name);

        assertThat(runUntilExit("-Dio.netty.native.workdir=" + unusable, enable(feature)))
                .contains("event=start-failed reason=\"cannot load the native library for " + feature + " from "
                        + unusable + ": " + cause)
                .contains("-Dio.netty.native.workdir=DIRECTORY", "event=epoll-unavailable")
                .doesNotContain("\tat ");
    }

    @ParameterizedTest
    @CsvSource({"TLS", "Lua scripts"})
    void aPlatformWithoutNativeLibrariesIsExplained(String feature) throws Exception {
        assertThat(runUntilExit("-Dos.arch=s390x", enable(feature)))
                .contains("event=start-failed reason=\"cannot load the native library for " + feature)
                .contains("Linux on amd64 or arm64", "s390x")
                .doesNotContain("\tat ");
    }

    private Map<String, String> enable(String feature) throws IOException {
        if (!feature.equals("TLS")) {
            return Map.of("KV_RESP_PORT", "0", "KV_RESP_SCRIPTS", "true");
        }
        Path security = directory.resolve("security");
        TestVolumes.write(
                TestVolumes.volume(TestVolumes.newCa(), PeerTlsStage.STRICT, ClientAuthMode.REQUIRED), security);
        return Map.of("KV_SECURITY_DIR", security.toString());
    }

    private String runUntilExit(String flag) throws IOException, InterruptedException {
        return runUntilExit(flag, Map.of());
    }

    /** Returns the log. */
    private String runUntilExit(String flag, Map<String, String> variables) throws IOException, InterruptedException {
        Path log = directory.resolve("node.log");
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        command.addAll(List.of("-Xmx192m", "-XX:TieredStopAtLevel=1", "-Dlogback.configurationFile=logback.xml", flag));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), NodeMain.class.getName()));
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment()
                .putAll(Map.of(
                        "KV_CLUSTER", "failing",
                        "KV_NODE_NAME", "failing-0",
                        "KV_ADDRESS", "failing-0.failing-nodes.default.svc",
                        "KV_BIND_ADDRESS", "127.90.78.1",
                        "KV_PARTITIONS", "8",
                        "KV_DATA_DIR", directory.resolve("data").toString(),
                        "KV_RESOLVER_DIR", directory.toString()));
        builder.environment().putAll(variables);
        Process node = builder.start();
        try {
            boolean exited = node.waitFor(60, TimeUnit.SECONDS);
            String output = Files.readString(log);
            assertThat(exited).as("exited; log:%n%s", output).isTrue();
            assertThat(node.exitValue()).as(output).isEqualTo(1);
            return output;
        } finally {
            node.destroyForcibly().waitFor();
        }
    }

    private void writeResolverJar() throws IOException {
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(directory.resolve("failing.jar")))) {
            for (Class<?> type : List.of(FailingResolver.class, UnloggableError.class)) {
                String file = type.getName().replace('.', '/') + ".class";
                jar.putNextEntry(new JarEntry(file));
                try (InputStream bytes =
                        Objects.requireNonNull(type.getClassLoader().getResourceAsStream(file))) {
                    bytes.transferTo(jar);
                }
            }
            jar.putNextEntry(new JarEntry("META-INF/services/" + ConflictResolver.class.getName()));
            jar.write(FailingResolver.class.getName().getBytes(UTF_8));
        }
    }
}
