package io.kvcluster.node.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.version.Hlc;
import org.junit.jupiter.api.Test;

class NodeHlcTest {
    private static final long NOW = 1_800_000_000_000L;
    private static final long HOUR = 3_600_000;
    private long wall = NOW;
    private final NodeHlc hlc = new NodeHlc(() -> wall, 0);

    /**
     * Each timestamp is close to the previous one. If that sufficed for acceptance, a fast clock could advance the HLC
     * without limit.
     */
    @Test
    void aFastClockAdvancesTheHlcByAtMostTheMaximumOffset() {
        for (long ahead = 0; ahead < HOUR; ahead += 100) {
            assertThat(hlc.tryObserve(Hlc.of(NOW + ahead, 0)))
                    .as("%d ms ahead", ahead)
                    .isEqualTo(ahead <= 2_000);
        }
        assertThat(Hlc.millis(hlc.current())).isEqualTo(NOW + 2_000);
    }

    @Test
    void acceptsAMajorityTimestampUntilTheWallClockCatchesUp() {
        long theirs = Hlc.of(NOW + HOUR, 0);
        assertThat(hlc.tryObserve(theirs)).isFalse();
        hlc.recordAgreed(theirs);
        assertThat(hlc.tryObserve(theirs + 5)).isTrue();
        assertThat(hlc.tryObserve(Hlc.of(NOW + HOUR + 2_001, 0))).isFalse();
        wall = NOW + 2 * HOUR;
        assertThat(Hlc.millis(hlc.current())).isEqualTo(wall);
    }

    /** Otherwise a slightly fast clock, and the majority that follows it, would keep raising the acceptance limit. */
    @Test
    void ignoresAnAgreedTimestampNearTheWallClock() {
        hlc.recordAgreed(Hlc.of(NOW + 1_999, 0));
        assertThat(hlc.tryObserve(Hlc.of(NOW + 2_001, 0))).isFalse();
    }

    @Test
    void resumesFromTheStoredTimestampAfterARestart() {
        NodeHlc again = new NodeHlc(() -> wall, Hlc.of(NOW + HOUR, 0));
        assertThat(again.tryObserve(Hlc.of(NOW + HOUR + 1_500, 0))).isTrue();
    }

    @Test
    void rejectsOutOfRangeTimestamps() {
        for (long nonsense : new long[] {-1, Long.MIN_VALUE, Long.MAX_VALUE}) {
            assertThat(hlc.tryObserve(nonsense)).isFalse();
        }
        assertThat(hlc.greatest()).isZero();
    }
}
