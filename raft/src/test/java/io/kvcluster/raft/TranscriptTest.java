package io.kvcluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The transcripts say what the replicas do. With {@code -Draft.transcripts=write} they are written anew: read the difference. */
class TranscriptTest {
    private static final Path FOLDER = Path.of("src/test/resources/transcripts");

    static List<Path> transcripts() throws IOException {
        try (Stream<Path> files = Files.list(FOLDER)) {
            return files.sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("transcripts")
    void replicasDoWhatIsWritten(Path file) throws IOException {
        List<String> written = Files.readAllLines(file);
        List<String> done = Transcript.run(written);
        if ("write".equals(System.getProperty("raft.transcripts"))) {
            Files.write(file, done);
        } else {
            assertThat(done).isEqualTo(written);
        }
    }
}
