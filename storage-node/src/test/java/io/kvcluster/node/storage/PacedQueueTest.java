package io.kvcluster.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.seams.SimClock;
import io.kvcluster.node.seams.SimLoop;
import io.kvcluster.node.seams.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PacedQueueTest {
    private final SimWorld world = new SimWorld(1);
    private final SimLoop loop = new SimLoop(world, "core", 100);
    private final PacedQueue queue = new PacedQueue(loop, new SimClock(world));
    private final List<Long> startMillis = new ArrayList<>();

    private Runnable taskOf(long millis) {
        return () -> {
            startMillis.add(TimeUnit.NANOSECONDS.toMillis(world.nanos()));
            world.elapse(TimeUnit.MILLISECONDS.toNanos(millis));
        };
    }

    @Test
    void aRequestWaitsForOneTaskInsteadOfAll() {
        for (int i = 0; i < 32; i++) {
            queue.post(taskOf(10));
        }
        List<Integer> tasksBeforeRequest = new ArrayList<>();
        loop.post(() -> tasksBeforeRequest.add(startMillis.size()));
        world.runForMillis(1_000);
        assertThat(tasksBeforeRequest).containsExactly(1);
        assertThat(startMillis).hasSize(32);
    }

    @Test
    void pausesForTheDurationOfEachTaskUpToALimit() {
        List.of(4, 100, 1).forEach(millis -> queue.post(taskOf(millis)));
        world.runForMillis(500);
        queue.post(taskOf(1));
        world.runForMillis(500);
        assertThat(startMillis).containsExactly(0L, 8L, 123L, 500L);
    }
}
