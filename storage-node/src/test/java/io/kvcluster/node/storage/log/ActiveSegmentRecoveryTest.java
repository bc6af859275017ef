package io.kvcluster.node.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvcluster.node.storage.log.ControlEntryType.BatchHeader;
import io.kvcluster.node.storage.log.LogEntry.Header;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/**
 * Recovery distinguishes a torn tail from corruption by LSNs alone. Each test record occupies 64 bytes, starting at the
 * segment's first offset.
 */
class ActiveSegmentRecoveryTest {
    private static final int FIRST = SegmentHeader.BYTES;

    private final ActiveSegmentRecovery recovery = new ActiveSegmentRecovery(10, 9, 100);
    private int offset = FIRST;

    private ActiveSegmentRecoveryTest batch(long durableLsn, long hlcFloor) {
        ByteBuffer payload = ByteBuffer.allocate(ControlEntryType.BATCH_HEADER_PAYLOAD_BYTES);
        ControlEntryType.putBatchHeader(payload, new BatchHeader(durableLsn, hlcFloor, 1, 64));
        recovery.onEntry(new Header(ControlEntryType.BATCH_HEADER, 0, 0, 0, nextLocation(56)), payload, 0);
        return this;
    }

    private ActiveSegmentRecoveryTest record(long lsn, long hlc) {
        recovery.onEntry(new Header(TestEntry.KEYED, 1, lsn, hlc, nextLocation(60)), ByteBuffer.allocate(0), 0);
        return this;
    }

    private ActiveSegmentRecoveryTest invalid(int bytes) {
        recovery.onCorruptRange(offset, offset + bytes);
        offset += bytes;
        return this;
    }

    private Location nextLocation(int length) {
        Location at = new Location(1, offset, length);
        offset += LogFormat.pad(length);
        return at;
    }

    @Test
    void anEmptySegmentHasNothingToKeepAndNothingIsMissing() {
        assertThat(recovery.durableLsn()).isEqualTo(9);
        assertThat(recovery.lastLsn()).isEqualTo(9);
        assertThat(recovery.durableEnd()).isEqualTo(FIRST);
        assertThat(recovery.end()).isEqualTo(FIRST);
        assertThat(recovery.missingDurableEntries()).isZero();
        assertThat(recovery.tailEntries()).isZero();
        assertThat(recovery.tailLost()).isFalse();
        assertThat(recovery.isIntact()).isTrue();
        assertThat(recovery.hlcFloor()).isEqualTo(100);
    }

    @Test
    void recordsUpToDurableLsnOfLaterBatchAreDurable() {
        batch(9, 0).record(10, 0).record(11, 0).batch(11, 0).record(12, 0);
        assertThat(recovery.durableLsn()).isEqualTo(11);
        assertThat(recovery.durableEnd()).isEqualTo(FIRST + 56 + 64 + 64);
        assertThat(recovery.lastLsn()).isEqualTo(12);
        assertThat(recovery.end()).isEqualTo(offset);
        assertThat(recovery.tailEntries()).isEqualTo(1);
        assertThat(recovery.missingDurableEntries()).isZero();
        assertThat(recovery.isIntact()).isTrue();
    }

    @Test
    void ignoresBatchWithOlderDurableLsn() {
        batch(9, 0).record(10, 0).batch(10, 0).record(11, 0).batch(9, 0).record(12, 0);
        assertThat(recovery.durableLsn()).isEqualTo(10);
        assertThat(recovery.tailEntries()).isEqualTo(2);
    }

    @Test
    void recordsCoveredByPrecedingBatchHeaderAreDurable() {
        batch(11, 0).record(10, 0).record(11, 0);
        assertThat(recovery.tailEntries()).isZero();
        assertThat(recovery.durableEnd()).isEqualTo(offset);
        assertThat(recovery.isIntact()).isTrue();
    }

    @Test
    void missingRecordsBelowDurableLsnAreCorruption() {
        batch(9, 0).record(10, 0).invalid(128).batch(13, 0).record(14, 0);
        assertThat(recovery.missingDurableEntries()).isEqualTo(3);
        assertThat(recovery.durableEnd()).isEqualTo(FIRST + 56 + 64);
        assertThat(recovery.tailEntries()).isEqualTo(1);
        assertThat(recovery.isIntact()).isFalse();
    }

    @Test
    void zeroedRangeCountsAsMissingRecords() {
        record(10, 0);
        offset += 4096;
        batch(12, 0).record(13, 0);
        assertThat(recovery.missingDurableEntries()).isEqualTo(2);
    }

    @Test
    void invalidBytesAfterTheDurablePartAreALostTail() {
        batch(9, 0).record(10, 0).batch(10, 0).invalid(64);
        assertThat(recovery.missingDurableEntries()).isZero();
        assertThat(recovery.tailLost()).isTrue();
        assertThat(recovery.isIntact()).isFalse();
    }

    @Test
    void aGapOfLsnsInTheTailIsALostTail() {
        batch(9, 0).record(10, 0).record(12, 0);
        assertThat(recovery.missingDurableEntries()).isZero();
        assertThat(recovery.tailEntries()).isEqualTo(2);
        assertThat(recovery.tailLost()).isTrue();
        assertThat(recovery.isIntact()).isFalse();
    }

    @Test
    void invalidBytesInsideTheDurablePartThatCostNoRecordAreNoLoss() {
        invalid(56).record(10, 0).record(11, 0).batch(11, 0);
        assertThat(recovery.missingDurableEntries()).isZero();
        assertThat(recovery.tailLost()).isFalse();
        assertThat(recovery.isIntact()).isTrue();
    }

    @Test
    void hlcFloorIsMaximumOfHeaderBatchesAndRecords() {
        batch(9, 200).record(10, 150);
        assertThat(recovery.hlcFloor()).isEqualTo(200);
        record(11, 300);
        assertThat(recovery.hlcFloor()).isEqualTo(300);
    }

    @Test
    void durableLsnStartsJustBelowFirstLsnWhenHeaderHasLowerOne() {
        ActiveSegmentRecovery unknown = new ActiveSegmentRecovery(10, 0, 0);
        assertThat(unknown.durableLsn()).isEqualTo(9);
        assertThat(unknown.missingDurableEntries()).isZero();
    }

    @Test
    void rejectsNonAscendingLsns() {
        record(10, 0);
        assertThatThrownBy(() -> record(10, 0)).hasMessageContaining("LSNs must ascend");
    }
}
