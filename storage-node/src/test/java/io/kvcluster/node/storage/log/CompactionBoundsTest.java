package io.kvcluster.node.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;

class CompactionBoundsTest {
    private static final CompactionBounds BOUNDS = CompactionBounds.DEFAULT;

    @Test
    void urgencyIsOneWhileLittleSpaceIsReclaimable() {
        assertThat(CompactionBounds.urgency(0, 0)).isEqualTo(1);
        assertThat(CompactionBounds.urgency(155, 100)).isEqualTo(1);
        assertThat(CompactionBounds.urgency(100, 100)).isEqualTo(1);
    }

    @Test
    void urgencyGrowsLinearlyWithReclaimableSpace() {
        assertThat(CompactionBounds.urgency(1_700, 1_000)).isCloseTo(8.5, within(1e-9));
        assertThat(CompactionBounds.urgency(185, 100)).isCloseTo(CompactionBounds.MAX_URGENCY, within(1e-9));
        assertThat(CompactionBounds.urgency(500, 100)).isEqualTo(CompactionBounds.MAX_URGENCY);
        assertThat(CompactionBounds.urgency(500, 0)).isEqualTo(CompactionBounds.MAX_URGENCY);
    }

    @Test
    void liveThresholdDependsOnFreeSpaceAndUrgency() {
        assertThat(BOUNDS.liveThresholdPercent(false, false, 1)).isEqualTo(50);
        assertThat(BOUNDS.liveThresholdPercent(false, false, 1.01)).isEqualTo(65);
        assertThat(new CompactionBounds(80, 1 << 20).liveThresholdPercent(false, false, CompactionBounds.MAX_URGENCY))
                .isEqualTo(80);
        assertThat(BOUNDS.liveThresholdPercent(true, false, CompactionBounds.MAX_URGENCY))
                .isEqualTo(90);
    }

    @Test
    void smallEntriesAreLimitedByTheirNumber() {
        int bytes = 1 << 20;
        long second = 1_000_000_000;

        assertThat(BOUNDS.pauseNanos(bytes, 1, 1)).isEqualTo(second / 32);
        assertThat(BOUNDS.pauseNanos(bytes, 4_096, 1)).isEqualTo(second / 2);
        assertThat(BOUNDS.pauseNanos(bytes, 4_096, 2)).isEqualTo(second / 8);
        assertThat(BOUNDS.pauseNanos(bytes, 4_096, CompactionBounds.MAX_URGENCY))
                .isEqualTo(second / 512);
        assertThat(BOUNDS.pauseNanos(8 * bytes, 131_072, 1)).isEqualTo(second);
    }

    @Test
    void aSmallLogIsLeftAloneWhileThereIsSpace() {
        assertThat(BOUNDS.liveThresholdPercent(false, true, 1)).isEqualTo(5);
        assertThat(BOUNDS.liveThresholdPercent(true, true, 1)).isEqualTo(90);
        assertThat(BOUNDS.effectiveMinLogBytes(10L << 30)).isEqualTo(192 << 20);
        assertThat(BOUNDS.effectiveMinLogBytes(1 << 30)).isEqualTo(32 << 20);
    }
}
