package io.kvcluster.node.storage;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.FileDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SortedRunTest {
    /** The index retries its rebuild after this exception, whereas an InternalError halts the node. */
    @Test
    void reportsAnUnreadableFirstEntryAsAFailedFeed(@TempDir Path directory) throws IOException {
        try (Disk.DiskFile file = new FileDisk(directory).create("chunk", 4_096);
                Disk.Mapping mapping = file.map()) {
            file.truncate(0); // Accessing the mapping now faults, as after an I/O error.
            SortedRun run = new SortedRun("chunk", List.of(mapping.slice(0, 4_096)), 0, () -> {});
            assertThatIllegalStateException()
                    .isThrownBy(() -> run.feed(1, (_, _) -> {}))
                    .withMessage("failed to read the temporary sort file chunk");
        }
    }
}
