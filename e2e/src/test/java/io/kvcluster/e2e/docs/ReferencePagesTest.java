package io.kvcluster.e2e.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvcluster.client.redis.RedisUsage;
import io.kvcluster.node.redis.CommandTable;
import io.kvcluster.node.redis.RedisCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fails if a generated page is stale. With {@code -Dkvcluster.docs.write=true} (make docs), rewrites the pages. */
class ReferencePagesTest {
    private static final Path ROOT = Path.of("..");
    private static final Path CRD = ROOT.resolve("helm/kvcluster/crds/kvclusters.yaml");

    @Test
    void kvClusterReferenceIsCurrent() throws IOException {
        assertCurrent(
                "kvcluster.md",
                CrdReference.generate(Files.readString(CRD), """
                        Numbers in parentheses limit a value or its length. A duration has the units w, d, h, m, s \
                        and ms in this order, such as `1h30m`. The API server rejects a malformed value with a \
                        message that states the format. The [status reference](status.md) lists phases and conditions.
                        """, "demo", "{replicas: 3, storage: {size: 1Gi}}"));
    }

    @Test
    void kvBackupReferenceIsCurrent() throws IOException {
        assertCurrent(
                "kvbackup.md",
                CrdReference.generate(
                        Files.readString(CRD.resolveSibling("kvbackups.yaml")),
                        "See the [backup guide](../guides/backup.md), and the [notation of types](kvcluster.md).",
                        "before-upgrade",
                        "{cluster: demo}"));
    }

    @Test
    void cliReferenceIsCurrent() throws Exception {
        assertCurrent("cli.md", CliReference.generate(ROOT.resolve("bin/kubectl-kv")));
    }

    @Test
    void redisReferenceIsCurrent() throws IOException {
        assertCurrent("redis.md", RedisReference.generate(Files.readString(ROOT.resolve("docs/reference/redis.md"))));
    }

    @Test
    void theDryRunOfAnImportKnowsTheRedisCommands() {
        assertThat(RedisUsage.SUPPORTED.stream().map(command -> command.replaceFirst("\\|.*", "")))
                .hasSameElementsAs(
                        CommandTable.all().stream().map(RedisCommand::name).toList());
    }

    @Test
    void helmValuesReferenceIsCurrent() throws IOException {
        String values = Files.readString(ROOT.resolve("helm/kvcluster/values.yaml"));
        assertCurrent("helm-values.md", HelmValuesReference.generate(values));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"b: 1", "b:", "b: {}", "b: []", "b: [x]", "# No marker.\n  b: 1", "# -- Detached.\n\n  b: 1"})
    void undocumentedHelmValueIsRejected(String value) {
        assertThatThrownBy(() -> HelmValuesReference.generate("group:\n  # -- Documented.\n  a: 1\n  " + value + "\n"))
                .hasMessageContaining("Helm value group.b is undocumented");
    }

    @Test
    void undocumentedCrdFieldIsRejected() throws IOException {
        String crd = Files.readString(CRD)
                .replace("description: Name of the cluster that last responded at the address.", "title: None");
        assertThatThrownBy(() -> CrdReference.generate(crd, "", "demo", "{}"))
                .hasMessageContaining("status.link.remoteCluster has no description");
    }

    private static void assertCurrent(String name, String generated) throws IOException {
        Path page = ROOT.resolve("docs/reference").resolve(name);
        if (Boolean.getBoolean("kvcluster.docs.write")) {
            Files.createDirectories(page.getParent());
            Files.writeString(page, generated);
        }
        assertThat(Files.exists(page) ? Files.readString(page) : "")
                .as("%s is out of date; run \"make docs\" and commit the result", ROOT.relativize(page))
                .isEqualTo(generated);
    }
}
