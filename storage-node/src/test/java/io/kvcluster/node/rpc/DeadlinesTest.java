package io.kvcluster.node.rpc;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.seams.SimClock;
import io.kvcluster.node.seams.SimWorld;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeadlinesTest {
    @ParameterizedTest
    @CsvSource({"-1, 0", "100, 90", "2000, 1950", "600000, 59950"})
    void theTimeoutIsCappedAndLeavesAMarginForTheResponse(long clientMillis, long commandMillis) {
        Deadlines deadlines = new Deadlines(new SimClock(new SimWorld(1)));

        assertThat(deadlines.remainingNanos(deadlines.fromTimeout(MILLISECONDS.toNanos(clientMillis))))
                .isEqualTo(MILLISECONDS.toNanos(commandMillis));
    }
}
