package io.kvcluster.local.kubelet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FaultFilesTest {
    private static final String POD = """
            metadata: {namespace: default, name: kv-0}
            spec: {containers: [{name: node, image: "test/node:1"}]}
            """;
    private static final Path JAVA = Path.of(System.getProperty("java.home"), "bin", "java");

    @TempDir
    private Path folder;

    private ProcessBuilder launched(FaultFiles faults) throws Exception {
        ObjectNode pod = Json.parseYamlDocuments(POD).getFirst();
        ImageCommand image = new ImageCommand("test/node", List.of(), "x.jar", "Main", Map.of());
        return new Launcher(JAVA, List.of(image), faults)
                .prepare(pod, pod.at("/spec/containers/0"), "127.0.0.9", Map.of(), new ObjectCache());
    }

    @Test
    void processGetsFaultFileOnlyIfFaultInjectionIsEnabled() throws Exception {
        assertThat(launched(FaultFiles.create(folder, false)).environment()).doesNotContainKey("KV_EXPERIMENT_FILE");
        assertThat(launched(FaultFiles.create(folder, true)).environment())
                .containsEntry(
                        "KV_EXPERIMENT_FILE", folder.resolve("default_kv-0").toString());
    }

    @Test
    void deletesFaultFilesOfEarlierRun() throws IOException {
        Files.writeString(folder.resolve("default_kv-0"), "peers.cut=both");
        FaultFiles.create(folder, true);
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void injectWaitsUntilProcessAppliesFaults() throws Exception {
        FaultFiles faults = FaultFiles.create(folder, true);
        RunningPod pod = pod(new ProcessBuilder("sleep", "60").start(), true);
        try {
            CompletableFuture<Void> done = CompletableFuture.runAsync(
                    () -> faults.inject(pod, Map.of("peers.cut", "to", "clock.drift-ppm", "9")));
            Path applied = folder.resolve("default_kv-0.applied");
            Files.writeString(applied, "");
            assertThat(done).isNotDone();
            Files.writeString(applied, "clock.drift-ppm=9\npeers.cut=to\n");
            done.get(30, TimeUnit.SECONDS);
            assertThat(folder.resolve("default_kv-0")).hasContent("clock.drift-ppm=9\npeers.cut=to\n");
        } finally {
            pod.process().destroyForcibly();
        }
    }

    @Test
    void injectFailsIfProcessHasExited() throws Exception {
        FaultFiles faults = FaultFiles.create(folder, true);
        Process ended = new ProcessBuilder(JAVA.toString(), "-version").start();
        assertThat(ended.waitFor()).isZero();
        assertThatThrownBy(() -> faults.inject(pod(ended, false), Map.of()))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("kv-0");
    }

    @Test
    void injectFailsIfFaultInjectionIsDisabled() throws Exception {
        Process process = new ProcessBuilder(JAVA.toString(), "-version").start();
        assertThatThrownBy(() -> FaultFiles.create(folder, false).inject(pod(process, true), Map.of()))
                .hasMessageContaining("fault injection is not enabled");
        process.destroyForcibly();
    }

    private static RunningPod pod(Process process, boolean ready) {
        return new RunningPod(
                "default", "kv-0", "127.0.0.9", ready, false, JsonNodeFactory.instance.objectNode(), process);
    }
}
