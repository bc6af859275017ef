package io.kvcluster.node.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.PlantedFault;
import io.kvcluster.node.replica.StoredIndex;
import io.kvcluster.ring.LogName;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class StateTransferTrackerTest {
    private static final long EPOCH = 5;

    /** Whether a session with a source that has stored this far proves the entries up to index 10. */
    @SuppressWarnings("NullAway") // Only a repeated session needs the context.
    private static boolean proves(long logEpoch, long index) {
        StateTransferTracker tracker =
                new StateTransferTracker(null, new LogLayout(new LogName(0, false, EPOCH), List.of(0), 1, 1));
        tracker.onRepairCompleted(0, "source", new StoredIndex(logEpoch, index, false), () -> 0, () -> null);
        return tracker.hasReached(10);
    }

    @Test
    void onlyTheSameLogOrALaterOneCounts() {
        assertThat(proves(EPOCH, 10)).isTrue();
        assertThat(proves(EPOCH, 9)).isFalse();
        assertThat(proves(EPOCH + 1, 1)).isTrue();
        assertThat(proves(EPOCH + 1, 0)).isFalse();
        assertThat(proves(EPOCH - 1, 99)).isFalse();
    }

    @Test
    @Tag("tier2")
    void thePlantedFaultIsDetected() {
        assertThat(PlantedFault.EARLIER_LOG_PROVES_TRANSFER.apply(() -> proves(EPOCH - 1, 99)))
                .isTrue();
    }
}
