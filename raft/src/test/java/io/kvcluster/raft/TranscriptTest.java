package io.kvcluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the replicas' behaviour with the recorded transcripts. {@code -Draft.transcripts=write} regenerates the
 * files; review the diff afterwards.
 */
class TranscriptTest {
    private static final Path FOLDER = Path.of("src/test/resources/transcripts");

    static List<Path> transcripts() throws IOException {
        try (Stream<Path> files = Files.list(FOLDER)) {
            return files.sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("transcripts")
    void replicasBehaveAsRecorded(Path file) throws IOException {
        List<String> written = Files.readAllLines(file);
        List<String> done = Transcript.run(written);
        if ("write".equals(System.getProperty("raft.transcripts"))) {
            Files.write(file, done);
        } else {
            assertThat(done).isEqualTo(written);
        }
    }

    @Test
    void aLeaderStaysInOfficeWhileALargeEntryBlocksItsAppends() {
        List<String> script = new ArrayList<>(
                List.of("> replicas a b c", "> a needs-a-leader", "> settle", "> a proposes 1000000", "> a writes"));
        for (int tick = 0; tick < 40; tick++) {
            script.addAll(List.of("> a ticks 1", "> b ticks 1", "> c ticks 1", "> lose-appends", "> deliver"));
        }
        script.addAll(List.of("> a ticks 3", "> settle"));

        assertThat(Transcript.run(script))
                .noneMatch(line -> line.contains("knows no leader in term 1.1"))
                .contains("  a term 1.1, leader a, log up to 2@1.1, committed 2");
    }

    /** The followers receive heartbeats until the leader steps down, so their own timeouts start only then. */
    @Test
    void aLeaderThatReceivesNothingIsReplacedWithinOneElectionTimeout() {
        List<String> script = new ArrayList<>(List.of("> replicas a b c", "> a needs-a-leader", "> settle"));
        for (int tick = 0; tick < 14; tick++) {
            script.addAll(List.of("> a ticks 1", "> b ticks 1", "> c ticks 1"));
            for (int exchange = 0; exchange < 3; exchange++) {
                script.addAll(List.of("> lose-to a", "> deliver", "> b writes", "> c writes"));
            }
        }

        assertThat(Transcript.run(script)).contains("  c follows b in term 1.2");
    }

    @ParameterizedTest
    @CsvSource({"1, false", "4, true"})
    void aGroupWithSlowMessagesCommitsOnlyWithLongerTimeouts(int factor, boolean commits) {
        List<String> script = new ArrayList<>(List.of("> replicas a b c"));
        Stream.of("a", "b", "c").forEach(name -> script.add("> " + name + " congested " + factor));
        script.add("> a needs-a-leader");
        for (int round = 0; round < 12; round++) {
            script.addAll(List.of(
                    "> deliver",
                    "> a ticks 13",
                    "> b ticks 13",
                    "> c ticks 13",
                    "> a writes",
                    "> b writes",
                    "> c writes"));
        }

        assertThat(Transcript.run(script).stream().anyMatch(line -> line.contains("applies up to")))
                .isEqualTo(commits);
    }
}
