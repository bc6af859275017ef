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

    private void putLog(long millis, boolean clientAuth) throws IOException {
        Chunk chunk = new Chunk(
                0,
                "",
                SNAPSHOT,
                "",
                0,
                0,
                0,
                List.of(new Chunk.Round(millis, millis, 0, 0, false)),
                new Section(0, 0, ""),
                List.of());
        archive.put(
                LAYOUT.log(millis, "store", 1),
                new ObjectFormat.Writer()
                        .finish(new Chunk.Header(
                                1, 30_000, "LastWriterWins", "", List.of(chunk), clientAuth, 0, 0, 0)));
    }
}
