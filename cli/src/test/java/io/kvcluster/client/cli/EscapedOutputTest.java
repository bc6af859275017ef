package io.kvcluster.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.google.protobuf.ByteString;
import io.kvcluster.client.FakeCluster;
import io.kvcluster.client.bulk.KeyText;
import io.kvcluster.client.cli.common.Output;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No command lets a key or a value control the terminal. */
class EscapedOutputTest {
    /** ESC, BEL, DEL, the C1 control CSI, a bidirectional override and isolate, and a line separator. */
    private static final String CONTROLS = new String(new int[] {0x1b, 7, 0x7f, 0x9b, 0x202e, 0x2066, 0x2028}, 0, 7);

    private static final String TEXT = "a" + CONTROLS + "\nforged\\";
    private static final String SHOWN = "a\\u001b\\u0007\\u007f\\u009b\\u202e\\u2066\\u2028\\nforged\\\\";

    @TempDir
    private Path directory;

    private final FakeCluster cluster = FakeCluster.onLoopback(1);

    @BeforeEach
    void store() {
        cluster.write(TEXT, TEXT);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void tablesAndMessagesAreEscaped() throws IOException {
        String batch = file(Output.object().put("op", "get").put("key", TEXT));
        String record = file(Output.object().put("key", TEXT).put("value", TEXT));
        String invalid = file(Output.object().put("key", TEXT).put("value", "v").put(TEXT, 1));
        for (List<String> command : List.of(
                List.of("keys"),
                List.of("get", TEXT),
                List.of("get", TEXT + "missing"),
                List.of("get", "--prefix", "a"),
                List.of("put", TEXT, TEXT),
                List.of("mapping", TEXT),
                List.of("delete", "--prefix", "a", "--dry-run"),
                List.of("batch", batch),
                List.of("import", "--dry-run", record),
                List.of("import", invalid))) {
            Kv kv = run(command.toArray(String[]::new));
            assertThat(kv.out() + kv.err())
                    .as(command.getFirst())
                    .contains(SHOWN)
                    .doesNotContain("\nforged");
            assertHarmless(kv.out() + kv.err());
        }
        assertHarmless(run("keys", "a", TEXT).err());
    }

    @Test
    void jsonAndYamlAreEscapedAndKeepTheirMeaning() throws IOException {
        Path export = directory.resolve("export");
        assertThat(run("export", export.toString()).code()).isZero();
        for (String json : List.of(
                run("get", TEXT, "-o", "json").out(),
                run("get", "--prefix", "a", "-o", "json").out(),
                Files.readString(export))) {
            assertHarmless(json);
            assertThat(Output.JSON.readTree(json).findValuesAsText("value")).containsExactly(TEXT);
        }
        for (String yaml : List.of(
                run("get", TEXT, "-o", "yaml").out(),
                run("get", "--prefix", "a", "-o", "yaml").out())) {
            assertHarmless(yaml);
            assertThat(new YAMLMapper().readTree(yaml).findValuesAsText("value"))
                    .containsExactly(TEXT);
        }
    }

    @Test
    void aPipeReceivesTheExactValue() {
        ByteArrayOutputStream pipe = new ByteArrayOutputStream();
        PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
        KvMain.run(new KvMain(pipe), nowhere, nowhere, "get", TEXT, "--timeout=60s", "--server=" + cluster.seed(0));
        assertThat(pipe.toString(StandardCharsets.UTF_8)).isEqualTo(TEXT);
    }

    @Test
    void aKeyInASuggestedCommandIsOneWord() {
        assertThat(KeyText.argument(ByteString.copyFromUtf8("user/é1"))).isEqualTo("user/é1");
        assertThat(KeyText.argument(ByteString.copyFromUtf8("it's; ls\n"))).isEqualTo("$'it\\'s; ls\\n'");
    }

    private static void assertHarmless(String text) {
        assertThat(text).isNotEmpty().doesNotContainPattern("[" + CONTROLS + "]");
    }

    private String file(Object json) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "", ".json"), json.toString())
                .toString();
    }

    private Kv run(String... arguments) {
        return Kv.run(Stream.concat(Stream.of(arguments), Stream.of("--timeout=60s", "--server=" + cluster.seed(0)))
                .toArray(String[]::new));
    }
}
