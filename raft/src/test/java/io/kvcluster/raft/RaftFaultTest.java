package io.kvcluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Shows that the simulation and the transcripts detect a broken Raft. */
@Tag("tier2")
class RaftFaultTest {
    @ParameterizedTest
    @EnumSource
    void theSimulationDetects(RaftFault fault) {
        assertThat(fault.patch
                        .apply(() -> RaftSimulation.run(fault.seed, false))
                        .violation())
                .isPresent();
        assertThat(RaftSimulation.run(fault.seed, false).violation()).isEmpty();
    }

    /** Figure 8 of the paper. Random schedules rarely produce its three leader failures. */
    @Test
    void aTranscriptDetectsTheCommitOfAnOldTerm() throws IOException {
        List<String> expected = Files.readAllLines(Path.of("src/test/resources/transcripts/an-older-term.txt"));
        assertThat(RaftFault.COMMIT_ENTRY_OF_OLD_TERM.patch.apply(() -> Transcript.run(expected)))
                .isNotEqualTo(expected)
                .contains("  a applies up to 2");
    }
}
