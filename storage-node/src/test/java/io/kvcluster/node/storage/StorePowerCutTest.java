package io.kvcluster.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.storage.log.Durability;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Cuts the power between arbitrary I/O calls of the production log and recovery code, including during recovery. No
 * acknowledged or previously read write may be lost, and no HLC timestamp or incarnation may be reused. The same check
 * must detect data loss when the fsync is removed or follows the acknowledgement.
 */
class StorePowerCutTest {
    private static final int CUTS = 1_000;
    private static final int MAX_CUTS_TO_DETECT_LOSS = 50;

    @Test
    @Tag("tier2")
    void losesNoAcknowledgedOrReadWriteInAThousandPowerCuts() {
        int cuts = 0;
        int copied = 0;
        int tornTails = 0;
        long compacted = 0;
        for (int seed = 0; cuts < CUTS; seed++) {
            PowerCutRun run = new PowerCutRun(seed, new Durability.Fsync());
            assertThat(run.runUntilCuts(10)).as("seed %d", seed).isEmpty();
            cuts += run.cuts();
            copied += run.recoveriesThatCopiedTail();
            tornTails += run.recoveriesThatLostTail();
            compacted += run.segmentsCompacted();
        }
        assertThat(copied)
                .as("recoveries that found records beyond the known durable LSN")
                .isGreaterThan(CUTS / 20);
        assertThat(compacted).as("segments that were compacted").isGreaterThan(CUTS / 20);
        assertThat(tornTails).as("recoveries that cut invalid bytes").isGreaterThan(CUTS / 20);
    }

    @Test
    void theLogWithoutItsFsyncIsCaughtWithinFiftyCuts() {
        assertThat(cutsUntilLoss(new Durability.Fsync(), true)).isLessThanOrEqualTo(MAX_CUTS_TO_DETECT_LOSS);
    }

    @Test
    void anAcknowledgementBeforeTheFsyncIsCaughtWithinFiftyCuts() {
        assertThat(cutsUntilLoss(new Durability.Periodic(1_000), false)).isLessThanOrEqualTo(MAX_CUTS_TO_DETECT_LOSS);
    }

    private static int cutsUntilLoss(Durability durability, boolean fsyncRemoved) {
        int cuts = 0;
        for (int seed : IntStream.range(0, MAX_CUTS_TO_DETECT_LOSS).toArray()) {
            PowerCutRun run = new PowerCutRun(seed, durability);
            if (fsyncRemoved) {
                run.disableLogFsync();
            }
            boolean lost = run.runUntilCuts(MAX_CUTS_TO_DETECT_LOSS - cuts).isPresent();
            cuts += run.cuts();
            if (lost || cuts >= MAX_CUTS_TO_DETECT_LOSS) {
                return lost ? cuts : Integer.MAX_VALUE;
            }
        }
        return Integer.MAX_VALUE;
    }
}
