package io.kvcluster.node.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

/** Tests of a single segment: its header, its reader reference count and its summary. */
class SegmentTest {
    @Test
    void aSegmentOfANewerFormatIsRefused() throws Exception {
        SegmentHeader header = new SegmentHeader(1, 1, 1, 0, 0, 1, 0, 0, 1);
        var page = new SegmentHeader(SegmentHeader.FORMAT + 1, 1, 1, 0, 0, 1, 0, 0, 1).encode();
        assertThatThrownBy(() -> SegmentHeader.decode(page, "log/00000001.seg"))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("log/00000001.seg has format version " + (SegmentHeader.FORMAT + 1));
        assertThat(SegmentHeader.decode(header.encode(), "x")).isEqualTo(header);
    }

    @Test
    void removesSegmentOnlyAfterLastReaderReleasesIt() {
        SegmentFile.ReferenceCount readers = new SegmentFile.ReferenceCount();
        boolean[] gone = {false};
        assertThat(readers.tryAcquire()).isTrue();
        assertThat(readers.tryAcquire()).isTrue();
        readers.retire(() -> gone[0] = true);
        readers.release();
        assertThat(gone[0]).isFalse();
        readers.release();
        assertThat(gone[0]).isTrue();
        assertThat(readers.tryAcquire()).isFalse();
    }

    private static IndexedEntry entry(int partition, long lsn, String key) {
        return new IndexedEntry(TestEntry.KEYED, partition, lsn, new Location(1, 0, 0), key.getBytes(), new byte[0]);
    }

    private static long hash(int partition, String key) {
        return SegmentSummary.hash(partition, key.getBytes());
    }

    @Test
    void summaryHasNoFalseNegativesAndFewFalsePositives() {
        SegmentSummary summary = new SegmentSummary(2_000);
        for (int i = 0; i < 2_000; i++) {
            summary.visit(entry(i % 3, 100 + i, "key-" + i));
        }
        int wrong = 0;
        for (int i = 0; i < 2_000; i++) {
            assertThat(summary.mayContain(hash(i % 3, "key-" + i))).isTrue();
            wrong += summary.mayContain(hash(i % 3, "other-" + i)) ? 1 : 0;
        }
        assertThat(wrong).isLessThan(10);
        assertThat(summary.firstLsn(TestEntry.KEYED, 0)).isEqualTo(100);
        assertThat(summary.lastLsn(TestEntry.KEYED, 0)).isEqualTo(2_098);
        assertThat(summary.firstLsn(TestEntry.KEYED, 3)).isEqualTo(Long.MAX_VALUE);
        assertThat(summary.lastLsn(ControlEntryType.HLC_RESERVATION, 0)).isZero();
    }
}
