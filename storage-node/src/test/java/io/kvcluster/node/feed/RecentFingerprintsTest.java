package io.kvcluster.node.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.seams.memory.ByteBudget;
import io.kvcluster.node.seams.memory.TestMemory;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecentFingerprintsTest {
    private final long[] fingerprints = new Random(1).longs(30_000).toArray();

    @ParameterizedTest(name = "a budget of {0} bytes keeps {1}")
    @CsvSource({"0, 8", "2048, 64", "1000000, 4096"})
    void theMostRecentAreKeptWithinTheBudget(long limit, int kept) {
        ByteBudget budget = new ByteBudget(TestMemory.account(), limit);
        RecentFingerprints recent = new RecentFingerprints(budget);

        for (int i = 0; i < fingerprints.length; i++) {
            assertThat(recent.contains(fingerprints[i])).isFalse();
            recent.add(fingerprints[i]);
            assertThat(recent.contains(fingerprints[i])).isTrue();
            if (i >= 4 * kept) {
                assertThat(recent.contains(fingerprints[i - kept + 1])).isTrue();
            }
        }

        assertThat(recent.contains(fingerprints[0])).isFalse();
        assertThat(budget.used()).isLessThanOrEqualTo(limit);
        recent.close();
        assertThat(budget.used()).isZero();
    }

    @Test
    void aRepeatedFingerprintEvictsNothing() {
        RecentFingerprints recent = new RecentFingerprints(new ByteBudget(TestMemory.account(), 0));
        recent.add(fingerprints[0]);

        for (int i = 0; i < 100; i++) {
            recent.add(fingerprints[1]);
        }

        assertThat(recent.contains(fingerprints[0])).isTrue();
    }

    @Test
    void zeroIsNotMistakenForAFreeSlot() {
        RecentFingerprints recent = new RecentFingerprints(new ByteBudget(TestMemory.account(), 0));

        assertThat(recent.contains(0)).isFalse();
        recent.add(0);
        assertThat(recent.contains(0)).isTrue();
    }
}
