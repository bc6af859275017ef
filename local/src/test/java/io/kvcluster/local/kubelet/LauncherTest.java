package io.kvcluster.local.kubelet;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.json.Json;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LauncherTest {
    @TempDir
    private Path folder;

    private List<String> command(String container) throws Exception {
        return command(container, Map.of());
    }

    private List<String> command(String container, Map<String, Path> mounts) throws Exception {
        ObjectNode pod = Json.parseYamlDocuments("metadata: {namespace: default, name: kv-0}")
                .getFirst();
        ImageCommand image = new ImageCommand("test/node", List.of("-Dimage"), "x.jar", "Main", Map.of());
        return new Launcher(Path.of("java"), List.of(image), FaultFiles.create(folder, false))
                .prepare(pod, Json.parseYamlDocuments(container).getFirst(), "127.0.0.9", mounts, new ObjectCache())
                .command();
    }

    @Test
    void containerJvmFlagsOverrideImageFlags() throws Exception {
        String container = "{image: 'test/node:1', args: [--x], env: [{name: JAVA_OPTS, value: ' -Xmx99m  -Dmore '}]}";
        assertThat(command(container)).endsWith("-Dimage", "-Xmx99m", "-Dmore", "-cp", "x.jar", "Main", "--x");
        assertThat(command("{image: 'test/node:1'}")).endsWith("-Dimage", "-cp", "x.jar", "Main");
    }

    @Test
    void temporaryFilesGoToTheVolumeThatIsMountedForThem() throws Exception {
        assertThat(command("{image: 'test/node:1'}", Map.of("/tmp", Path.of("/pods/kv-0/tmp"))))
                .contains("-Djava.io.tmpdir=/pods/kv-0/tmp");
    }

    @Test
    void derivesMemoryFlagsFromLimit() {
        assertThat(Launcher.memoryFlags("1Gi")).contains("-Xmx409m", "-XX:MaxDirectMemorySize=153m");
        assertThat(Launcher.memoryFlags("64Mi")).contains("-Xmx96m", "-XX:MaxDirectMemorySize=64m");
        assertThat(Launcher.memoryFlags(""))
                .contains("-Xmx192m", "-XX:MaxMetaspaceSize=128m", "-XX:ReservedCodeCacheSize=96m");
    }

    @Test
    void mountPathsAreRewrittenWholeAndLongestFirst() {
        Map<String, Path> mounts = new TreeMap<>(java.util.Comparator.reverseOrder());
        mounts.put("/data", Path.of("/v/data"));
        mounts.put("/data/ring", Path.of("/v/ring"));
        assertThat(Volumes.rewrite("/data", mounts)).isEqualTo("/v/data");
        assertThat(Volumes.rewrite("/data/x", mounts)).isEqualTo("/v/data/x");
        assertThat(Volumes.rewrite("/data/ring/ring.json", mounts)).isEqualTo("/v/ring/ring.json");
        assertThat(Volumes.rewrite("/database", mounts)).isEqualTo("/database");
        assertThat(Volumes.rewrite("data", mounts)).isEqualTo("data");
    }

    @Test
    void referencesToKnownVariablesAreExpanded() {
        Map<String, String> known = Map.of("A", "1");
        assertThat(ContainerEnvironment.expand("$(A).x $(B) $$(A) $A", known)).isEqualTo("1.x $(B) $(A) $A");
    }
}
