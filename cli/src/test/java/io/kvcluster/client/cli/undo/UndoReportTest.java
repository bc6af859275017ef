package io.kvcluster.client.cli.undo;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.kvcluster.client.ValueType;
import io.kvcluster.client.cli.common.Output;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

class UndoReportTest {
    private static final Instant EXPIRY = Instant.parse("2030-01-01T00:00:00Z");

    @Command
    private static final class Options {
        @Mixin
        final Output output = new Output();
    }

    @Test
    void thePreviewShowsAbbreviatedAndEscapedValues() throws IOException {
        assertThat(preview("TABLE").lines())
                .containsExactly(
                        "1 changed key would be overwritten",
                        "  user/1",
                        "    earlier: a\\n\\u001b[2J",
                        "    current: " + "x".repeat(100) + "… (5000 bytes)",
                        "1 key with a TTL would be skipped; add --include-ttl if no such key is a lock",
                        "  tags",
                        "    earlier set (until 2030-01-01T00:00:00Z): [\"red\"]");
    }

    @Test
    void jsonHasTheSameValues() throws IOException {
        JsonNode json = Output.JSON.readTree(preview("JSON"));

        assertThat(json.at("/keys/0/earlier/0/preview").asText()).isEqualTo("a\\n\\u001b[2J");
        assertThat(json.at("/keys/0/current/0/preview").asText()).isEqualTo("x".repeat(100) + "… (5000 bytes)");
        assertThat(json.at("/keys/0/current/0/sizeBytes").asInt()).isEqualTo(5000);
        assertThat(json.at("/keys/1/difference").asText()).isEqualTo("ttl");
        assertThat(json.at("/keys/1/earlier/0/valueType").asText()).isEqualTo("set");
        assertThat(json.at("/keys/1/earlier/0/expiresAt").asText()).isEqualTo(EXPIRY.toString());
        assertThat(json.required("ttl").asInt()).isEqualTo(1);
    }

    private static String preview(String format) throws IOException {
        Options options = new Options();
        StringWriter text = new StringWriter();
        new CommandLine(options).setOut(new PrintWriter(text)).parseArgs("-o", format);
        UndoReport report = new UndoReport(options.output, Set.of(Difference.CHANGED), false);
        report.add(
                ByteString.copyFromUtf8("user/1"),
                new Comparison(Difference.CHANGED, string("a\n\033[2J"), string("x".repeat(5000))));
        KeyValue set = new KeyValue(ByteString.copyFromUtf8("[\"red\"]"), ValueType.SET, 1, Optional.of(EXPIRY));
        report.add(ByteString.copyFromUtf8("tags"), new Comparison(Difference.TTL, List.of(set), List.of()));
        report.print(Instant.EPOCH, Instant.EPOCH, List.of());
        return text.toString();
    }

    private static List<KeyValue> string(String value) {
        return List.of(new KeyValue(ByteString.copyFromUtf8(value), ValueType.STRING, 1, Optional.empty()));
    }
}
