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

    private final ActiveSegmentRecovery found = new ActiveSegmentRecovery(10, 9, 100);
    private int offset = FIRST;

    private ActiveSegmentRecoveryTest group(long durableLsn, long hlcFloor) {
        ByteBuffer payload = ByteBuffer.allocate(ControlEntryType.BATCH_HEADER_PAYLOAD_BYTES);
        ControlEntryType.putBatchHeader(payload, new BatchHeader(durableLsn, hlcFloor, 1, 64));
        found.onEntry(new Header(ControlEntryType.BATCH_HEADER, 0, 0, 0, place(56)), payload, 0);
        return this;
    }

    private ActiveSegmentRecoveryTest record(long lsn, long hlc) {
        found.onEntry(new Header(TestEntry.KEYED, 1, lsn, hlc, place(60)), ByteBuffer.allocate(0), 0);
        return this;
    }

    private ActiveSegmentRecoveryTest invalid(int bytes) {
        found.onCorruptRange(offset, offset + bytes);
        offset += bytes;
        return this;
    }

    private Location place(int length) {
        Location at = new Location(1, offset, length);
        offset += LogFormat.pad(length);
        return at;
    }

    @Test
    void anEmptySegmentHasNothingToKeepAndNothingIsMissing() {
        assertThat(found.durableLsn()).isEqualTo(9);
        assertThat(found.lastLsn()).isEqualTo(9);
        assertThat(found.durableEnd()).isEqualTo(FIRST);
        assertThat(found.end()).isEqualTo(FIRST);
        assertThat(found.missingDurableEntries()).isZero();
        assertThat(found.tailEntries()).isZero();
        assertThat(found.tailLost()).isFalse();
        assertThat(found.isIntact()).isTrue();
        assertThat(found.hlcFloor()).isEqualTo(100);
    }

    @Test
    void recordsUpToTheLsnThatALaterGroupNamesAreDurable() {
        group(9, 0).record(10, 0).record(11, 0).group(11, 0).record(12, 0);
        assertThat(found.durableLsn()).isEqualTo(11);
        assertThat(found.durableEnd()).isEqualTo(FIRST + 56 + 64 + 64);
        assertThat(found.lastLsn()).isEqualTo(12);
        assertThat(found.end()).isEqualTo(offset);
        assertThat(found.tailEntries()).isEqualTo(1);
        assertThat(found.missingDurableEntries()).isZero();
        assertThat(found.isIntact()).isTrue();
    }

    @Test
    void aGroupThatNamesAnOlderLsnChangesNothing() {
        group(9, 0).record(10, 0).group(10, 0).record(11, 0).group(9, 0).record(12, 0);
        assertThat(found.durableLsn()).isEqualTo(10);
        assertThat(found.tailEntries()).isEqualTo(2);
    }

    @Test
    void recordsThatFollowTheirOwnDurabilityAreDurableAtOnce() {
        group(11, 0).record(10, 0).record(11, 0);
        assertThat(found.tailEntries()).isZero();
        assertThat(found.durableEnd()).isEqualTo(offset);
        assertThat(found.isIntact()).isTrue();
    }

    @Test
    void whatIsMissingBelowTheDurableLsnIsCorruption() {
        group(9, 0).record(10, 0).invalid(128).group(13, 0).record(14, 0);
        assertThat(found.missingDurableEntries()).isEqualTo(3);
        assertThat(found.durableEnd()).isEqualTo(FIRST + 56 + 64);
        assertThat(found.tailEntries()).isEqualTo(1);
        assertThat(found.isIntact()).isFalse();
    }

    @Test
    void zeroesInTheMiddleAreMissedLikeInvalidBytes() {
        record(10, 0);
        offset += 4096;
        group(12, 0).record(13, 0);
        assertThat(found.missingDurableEntries()).isEqualTo(2);
    }

    @Test
    void invalidBytesAfterTheDurablePartAreALostTail() {
        group(9, 0).record(10, 0).group(10, 0).invalid(64);
        assertThat(found.missingDurableEntries()).isZero();
        assertThat(found.tailLost()).isTrue();
        assertThat(found.isIntact()).isFalse();
    }

    @Test
    void aGapOfLsnsInTheTailIsALostTail() {
        group(9, 0).record(10, 0).record(12, 0);
        assertThat(found.missingDurableEntries()).isZero();
        assertThat(found.tailEntries()).isEqualTo(2);
        assertThat(found.tailLost()).isTrue();
        assertThat(found.isIntact()).isFalse();
    }

    @Test
    void invalidBytesInsideTheDurablePartThatCostNoRecordAreNoLoss() {
        invalid(56).record(10, 0).record(11, 0).group(11, 0);
        assertThat(found.missingDurableEntries()).isZero();
        assertThat(found.tailLost()).isFalse();
        assertThat(found.isIntact()).isTrue();
    }

    @Test
    void theHlcFloorIsTheGreatestOfHeaderGroupsAndRecords() {
        group(9, 200).record(10, 150);
        assertThat(found.hlcFloor()).isEqualTo(200);
        record(11, 300);
        assertThat(found.hlcFloor()).isEqualTo(300);
    }

    @Test
    void aHeaderThatKnowsLessThanItsFirstLsnMeansNothingOfThisSegmentIsDurable() {
        ActiveSegmentRecovery unknown = new ActiveSegmentRecovery(10, 0, 0);
        assertThat(unknown.durableLsn()).isEqualTo(9);
        assertThat(unknown.missingDurableEntries()).isZero();
    }

    @Test
    void lsnsThatDoNotAscendAreABug() {
        record(10, 0);
        assertThatThrownBy(() -> record(10, 0)).hasMessageContaining("LSNs must ascend");
    }
}
