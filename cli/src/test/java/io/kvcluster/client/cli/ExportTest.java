package io.kvcluster.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.kvcluster.client.FakeCluster;
import io.kvcluster.client.FakeNode;
import io.kvcluster.client.FakeNode.Behaviour;
import io.kvcluster.proto.kv.Reason;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class ExportTest {
    private static final int KEYS = 500;

    @TempDir
    private Path directory;

    private final FakeCluster cluster = FakeCluster.onLoopback(3);

    @BeforeEach
    void fill() {
        for (int i = 0; i < KEYS; i++) {
            put("key-" + i, ByteString.copyFromUtf8("value \"" + i + "\""));
        }
        ByteString binary = ByteString.copyFrom(new byte[] {-1, 0, 10});
        cluster.nodes().forEach(node -> node.map().put(binary, new FakeNode.Stored(binary, 1)));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void exportAndImportRoundTrip() throws IOException {
        Kv export = export();
        assertThat(export.code()).as(export.err()).isEqualTo(0);
        assertThat(export.out()).contains("501 keys");
        assertThat(export.err()).contains("kv import");
        Map<ByteString, ByteString> before = values();
        cluster.nodes().forEach(node -> node.map().clear());
        Kv imported = Kv.run("import", file().toString(), server());
        assertThat(imported.code()).as(imported.err()).isEqualTo(0);
        assertThat(values()).isEqualTo(before);
        assertThat(directory.resolve("all.jsonl.progress")).doesNotExist();
    }

    @Test
    void gzSuffixWritesCompressedFileThatCanBeImported() throws IOException {
        Path packed = directory.resolve("all.jsonl.gz");
        assertThat(Kv.run("export", packed.toString(), server()).code()).isEqualTo(0);
        assertThat(Files.readAllBytes(packed)).startsWith(0x1f, 0x8b);
        Map<ByteString, ByteString> before = values();
        cluster.nodes().forEach(node -> node.map().clear());
        assertThat(Kv.run("import", packed.toString(), server()).out()).contains("501 acknowledged");
        assertThat(values()).isEqualTo(before);
    }

    @Test
    void aDashIsStandardOutput() throws IOException {
        ByteArrayOutputStream lines = new ByteArrayOutputStream();
        PrintWriter nobody = new PrintWriter(Writer.nullWriter());
        assertThat(KvMain.run(new KvMain(lines), nobody, nobody, "export", "-", server()))
                .isEqualTo(0);
        assertThat(lines.toString(StandardCharsets.UTF_8).lines())
                .hasSize(501)
                .allMatch(line -> line.startsWith("{\"key\":"));
        assertThat(Path.of("-")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"quorum", "local"})
    void selectsAPrefixOrADatabase(String level) throws IOException {
        for (String key : List.of(
                "kvcluster.db.0/", "kvcluster.db.1/a", "kvcluster.db.1/b", "kvcluster.db.15/a", "kvcluster.db.16/a")) {
            put(key, ByteString.EMPTY);
        }
        assertThat(selected(level, "--prefix=key-2"))
                .hasSize(111)
                .contains("key-2")
                .allMatch(key -> key.startsWith("key-2"));
        assertThat(selected(level, "--prefix=/wA=", "--base64")).containsExactly("/wAK");
        assertThat(selected(level, "--prefix=" + "k".repeat(4096))).isEmpty();
        assertThat(selected(level, "--database=1")).containsExactlyInAnyOrder("kvcluster.db.1/a", "kvcluster.db.1/b");
        assertThat(selected(level, "--database=1", "--prefix=b")).containsExactly("kvcluster.db.1/b");
        assertThat(selected(level, "--database=0")).hasSize(KEYS + 3).contains("kvcluster.db.0/", "kvcluster.db.16/a");
    }

    @Test
    void rejectsAnInvalidSelection() {
        assertThat(export("--database=16").err()).contains("--database is 16, but must be from 0 to 15");
        assertThat(export("--database=1", "--prefix=" + "k".repeat(4096)).err())
                .contains("--prefix has 4096 bytes, but must have at most 4081");
        assertThat(directory).isEmptyDirectory();
    }

    /** The first replica does not list the key, but every majority includes a replica that does. */
    @Test
    void aKeyThatOneReplicaOfTheMajorityLacksIsExported() throws IOException {
        ByteString key = ByteString.copyFromUtf8("key-7");
        int partition = cluster.ring().partitionOf(key.toByteArray());
        cluster.node(cluster.ring().replicas(partition).getFirst().getIndex())
                .map()
                .remove(key);
        assertThat(export().code()).isEqualTo(0);
        assertThat(exported()).contains("key-7").hasSize(KEYS + 1);
    }

    @Test
    void exportsAllKeysWithOneReplicaDown() throws IOException {
        cluster.kill(2);
        Kv export = export();
        assertThat(export.code()).as(export.err()).isEqualTo(0);
        assertThat(exported()).hasSize(KEYS + 1);
    }

    @Test
    void resumesInterruptedExportWithoutDuplicates() throws IOException {
        AtomicInteger left = new AtomicInteger(200);
        cluster.nodes()
                .forEach(node -> node.setBehaviour(() -> left.decrementAndGet() > 0
                        ? FakeNode.SERVE
                        : new Behaviour.Refuse(Status.Code.INVALID_ARGUMENT, Reason.INVALID_BODY)));
        Kv cut = export();
        assertThat(cut.code()).isEqualTo(1);
        assertThat(cut.err()).contains("kv export --resume " + file());
        int before = exported().size();
        assertThat(before).isBetween(1, KEYS);
        // Simulates a partial line that was written after the last update of the progress file.
        Files.writeString(file(), Files.readString(file()) + "{\"key\":\"torn");
        cluster.nodes().forEach(node -> node.always(FakeNode.SERVE));
        assertThat(export().err()).contains("already exists");
        Kv resumed = export("--resume");
        assertThat(resumed.code()).as(resumed.err()).isEqualTo(0);
        assertThat(Files.readAllLines(file())).hasSize(KEYS + 1);
        assertThat(exported()).hasSize(KEYS + 1);
    }

    @Test
    void refusesToResumeFileThatDoesNotMatchProgress() throws IOException {
        Files.writeString(file(), "short\n");
        Files.writeString(
                directory.resolve("all.jsonl.progress"),
                "{\"partition\":3,\"after\":\"k\",\"keys\":10,\"bytes\":1000}");
        Kv refused = export("--resume");
        assertThat(refused.code()).isEqualTo(1);
        assertThat(refused.err()).contains("the file was changed after the export");
        assertThat(file()).hasContent("short");
    }

    private void put(String key, ByteString value) {
        cluster.nodes().forEach(node -> node.map().put(ByteString.copyFromUtf8(key), new FakeNode.Stored(value, 1)));
    }

    private Map<ByteString, ByteString> values() {
        Map<ByteString, ByteString> values = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
        cluster.node(0).map().forEach((key, stored) -> values.put(key, stored.value()));
        return values;
    }

    private Set<String> selected(String level, String... options) throws IOException {
        Files.deleteIfExists(file());
        Kv export = export(Stream.concat(Stream.of("--consistency=" + level), Stream.of(options))
                .toArray(String[]::new));
        assertThat(export.code()).as(export.err()).isEqualTo(0);
        return exported();
    }

    private Set<String> exported() throws IOException {
        Set<String> keys = new HashSet<>();
        for (String line : Files.readAllLines(file())) {
            keys.add(new ObjectMapper().readTree(line).get("key").textValue());
        }
        return keys;
    }

    private Kv export(String... more) {
        return Kv.run(Stream.concat(Stream.of("export", file().toString(), server()), Stream.of(more))
                .toArray(String[]::new));
    }

    private String server() {
        return "--server=" + cluster.seed(0) + "," + cluster.seed(1);
    }

    private Path file() {
        return directory.resolve("all.jsonl");
    }
}
