package io.kvcluster.node.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.SimulatedDisk;
import io.kvcluster.node.seams.SimulatedEnvironment;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class HandshakePacerTest {
    private static final long MILLISECOND = 1_000_000;

    private final SimulatedEnvironment environment =
            new SimulatedEnvironment(1, new SimulatedDisk(new SplittableRandom(1)), "boot");
    private final List<Integer> started = new ArrayList<>();

    /** The virtual clock stands still during a task, so the handshakes add their own duration. */
    private long busyNanos;

    private final HandshakePacer pacer = new HandshakePacer(environment.newLoop("core", 1), new Clock() {
        @Override
        public long wallMillis() {
            return 0;
        }

        @Override
        public long nanos() {
            return environment.clock().nanos() + busyNanos;
        }
    });

    private boolean offer(int number, long millis) {
        return pacer.offer(() -> {
            started.add(number);
            busyNanos += millis * MILLISECOND;
        });
    }

    @Test
    void handshakesTakeATenthOfTheLoopAndStartInOrder() {
        for (int i = 0; i < 500; i++) {
            assertThat(offer(i, 1)).isTrue();
        }
        assertThat(started).containsExactly(0);
        environment.runFor(90 * MILLISECOND);
        assertThat(started).hasSize(11);
        environment.runFor(5_000 * MILLISECOND);
        assertThat(started).hasSize(500).isSorted();

        offer(500, 1);
        assertThat(started).as("an idle loop starts a handshake immediately").hasSize(501);
    }

    @Test
    void oneSlowHandshakeDelaysTheNextOnlyBriefly() {
        offer(0, 1_000);
        offer(1, 1);
        environment.runFor(50 * MILLISECOND);
        assertThat(started).containsExactly(0, 1);
    }

    @Test
    void theQueueIsBounded() {
        for (int i = 0; i <= HandshakePacer.MAX_WAITING; i++) {
            assertThat(offer(i, 1)).isTrue();
        }
        assertThat(offer(-1, 1)).isFalse();
        environment.runFor(9 * MILLISECOND);
        assertThat(offer(-1, 1)).isTrue();
    }
}
