package io.kvcluster.node.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.seams.Disk.DiskFile;
import io.kvcluster.node.seams.FileDisk;
import io.kvcluster.node.storage.log.LogEntry.Header;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SegmentScanTest {
    private static final int SEGMENT_BYTES = 3 << 20;

    private final LogFormat format = new LogFormats(7, List.of(TestEntry.values())).of(1);

    /** The gaps end around the size of a header, of one comparison with zeros, and of the window. */
    @ParameterizedTest
    @ValueSource(ints = {8, 24, 32, 40, 16_376, 16_384, 16_392, 1_048_544, 1_048_568, 1_048_576, 1_048_584})
    void findsAnEntryAndCorruptBytesAfterZeros(int gap, @TempDir Path directory) throws IOException {
        ByteBuffer segment = ByteBuffer.allocate(SEGMENT_BYTES);
        int entryAt = SegmentHeader.BYTES + gap;
        segment.position(entryAt + LogFormat.HEADER_BYTES).put(TestEntry.payload("key", 3));
        format.finishEntry(segment, entryAt, entryAt, TestEntry.KEYED, 0, 1, 1);
        int corruptAt = segment.position() + gap;
        segment.put(corruptAt + LogFormat.ALIGN - 1, (byte) 1);

        List<String> found = new ArrayList<>();
        try (DiskFile file = new FileDisk(directory).create("segment", SEGMENT_BYTES)) {
            file.write(segment.clear(), 0);
            new SegmentScan(file, format, SEGMENT_BYTES).run(new SegmentScan.Visitor() {
                @Override
                public void onEntry(Header header, ByteBuffer buffer, int payloadAt) {
                    found.add("entry at " + header.at().offset());
                }

                @Override
                public void onCorruptRange(int from, int to) {
                    found.add("corrupt from " + from);
                }
            });
        }

        assertThat(found).containsExactly("entry at " + entryAt, "corrupt from " + corruptAt);
    }
}
