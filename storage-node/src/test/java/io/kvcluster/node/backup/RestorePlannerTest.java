package io.kvcluster.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.seams.MemoryArchive;
import io.kvcluster.proto.backup.PlanRestoreRequest;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestorePlannerTest {
    private static final ArchiveLayout LAYOUT = new ArchiveLayout("00000000-0000-4000-8000-000000000001");
    private static final String SNAPSHOT = LAYOUT.snapshot(0, 1, 1);

    private final MemoryArchive archive = new MemoryArchive();

    @ParameterizedTest
    @CsvSource({"false,false,false", "true,false,true", "false,true,true"})
    void aCopyIsProtectedIfTheSourceWasAtThatTimeOrAtItsEnd(boolean then, boolean last, boolean expected)
            throws IOException {
        archive.put(SNAPSHOT, new ObjectFormat.Writer().finish(new Snapshot(0, "", "", 1, "LastWriterWins", 0, 0)));
        putLog(100_000, then);
        putLog(200_000, last);
        archive.put(LAYOUT.log(300_000, "damaged", 1), new byte[1]);

        PlanRestoreRequest request = PlanRestoreRequest.newBuilder()
                .setClusterId(LAYOUT.clusterId())
                .setTimeMillis(100_000)
                .build();
        assertThat(new RestorePlanner(archive, request).plan(400_000).getClientAuthRequired())
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | 100999 | ''
            true  | 105000 | the archive has no recovery point at 1970-01-01T00:01:45Z, so this is the state at 1970-01-01T00:01:40Z
            false | 100000 | the recovery point is no cut: it can lack any write from 1970-01-01T00:01:39Z to 1970-01-01T00:01:40Z, and have a later one
            """)
    void aWarningSaysIfThePlanIsNotTheStateOfTheRequestedSecond(boolean exact, long millis, String warning)
            throws IOException {
        archive.put(SNAPSHOT, new ObjectFormat.Writer().finish(new Snapshot(0, "", "", 1, "LastWriterWins", 0, 0)));
        putLog(99_000, false, List.of(new Chunk.Cut(98_000, 97_000, 0, 0, 0, exact)));
        putLog(101_000, false, List.of(new Chunk.Cut(100_000, 99_000, 0, 0, 0, exact)));
        putLog(110_000, false, List.of(new Chunk.Cut(109_000, 108_000, 0, 0, 0, exact)));

        PlanRestoreRequest request = PlanRestoreRequest.newBuilder()
                .setClusterId(LAYOUT.clusterId())
                .setTimeMillis(millis)
                .build();
        assertThat(new RestorePlanner(archive, request).plan(400_000).getWarning())
                .isEqualTo(warning);
    }

    private void putLog(long millis, boolean clientAuth) throws IOException {
        putLog(millis, clientAuth, List.of());
    }

    private void putLog(long millis, boolean clientAuth, List<Chunk.Cut> cuts) throws IOException {
        Chunk chunk = new Chunk(
                0,
                "",
                SNAPSHOT,
                "",
                0,
                0,
                0,
                List.of(new Chunk.Round(millis, millis, 0, 0, !cuts.isEmpty())),
                new Section(0, 0, ""),
                cuts);
        archive.put(
                LAYOUT.log(millis, "store", 1),
                new ObjectFormat.Writer()
                        .finish(new Chunk.Header(
                                1, 30_000, "LastWriterWins", "", List.of(chunk), clientAuth, 0, 0, 0)));
    }
}
