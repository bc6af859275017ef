package io.kvcluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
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
}
