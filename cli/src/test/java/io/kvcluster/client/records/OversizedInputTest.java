package io.kvcluster.client.records;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A record that would exhaust the heap is an error that names its line. */
class OversizedInputTest {
    private static final String MEBIBYTE = "x".repeat(1 << 20);
    private static final String RECORD = "{\"key\":\"a\",\"value\":\"b\"}\n";

    @Test
    void csvRow() {
        assertRejected(input("key,value\na,b", 100_000, _ -> ","), "line 2", "65536 fields");
        assertRejected(input("key,value\na,b", 20, _ -> "," + MEBIBYTE), "line 2", "16777216 characters");
        assertRejected(input("key,value\na,", 5, _ -> MEBIBYTE), "line 2", "4194304 characters");
        assertRejected(input("key,value\na,\"", 20, _ -> MEBIBYTE), "line 2", "16777216");
        assertRejected(input("key, value\na, \"", 20, _ -> MEBIBYTE), "line 2", "16777216");
        assertRejected(input("title\n", 5, _ -> MEBIBYTE), "line 2 is longer than 4194304 characters");
    }

    @Test
    void jsonRecord() {
        String start = RECORD + "{\"key\":\"a\"";
        assertRejected(
                input(start + ",\"siblings\":[", 1100, _ -> "{},".repeat(500)),
                "line 2: the record has more than 1048576");
        assertRejected(
                input(start, 50, i -> ",\"" + i + "\":\"" + MEBIBYTE + "\""),
                "line 2: the record has more than 50331648");
        assertRejected(
                input(start + ",\"value\":\"", 21, _ -> MEBIBYTE), "line 2: a string, a number or a name is too long");
    }

    @Test
    void debianStanza() {
        assertRejected(input("Package: a\n", 5, _ -> " " + MEBIBYTE + "\n"), "line 1: the stanza is longer than");
    }

    private static void assertRejected(InputStream in, String... message) {
        assertThatThrownBy(() -> {
                    try (RecordSource source = RecordSource.open(in, "input", ReadOptions.DEFAULT)) {
                        source.next();
                        source.next();
                    }
                })
                .hasMessageContainingAll(message);
    }

    private static InputStream input(String start, int count, IntFunction<String> part) {
        return new SequenceInputStream(Collections.enumeration(
                Stream.concat(Stream.of(start), IntStream.range(0, count).mapToObj(part))
                        .map(text -> new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)))
                        .toList()));
    }
}
