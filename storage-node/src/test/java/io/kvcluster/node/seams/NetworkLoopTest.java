package io.kvcluster.node.seams;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the timers of a network event loop. Short and long timers take different code paths. */
class NetworkLoopTest {
    private static final int SECONDS = 30;

    private final List<Throwable> bugs = new ArrayList<>();
    private final EventLoops eventLoops = new EventLoops("network-loop-test", 1, bugs::add);
    private final Loop loop = eventLoops.loops(100).getFirst();

    @AfterEach
    void stop() {
        eventLoops.close();
        assertThat(bugs).isEmpty();
    }

    @Test
    void timersRunInTheOrderOfTheirTimesAndNotBefore() throws Exception {
        List<Long> early = new ArrayList<>();
        List<Integer> order = new ArrayList<>();
        CountDownLatch done = new CountDownLatch(4);
        loop.post(() -> {
            for (int millis : new int[] {150, 1, 70, 15}) {
                long due = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
                loop.schedule(TimeUnit.MILLISECONDS.toNanos(millis), () -> {
                    order.add(millis);
                    if (System.nanoTime() - due < 0) {
                        early.add(due - System.nanoTime());
                    }
                    done.countDown();
                });
            }
        });
        assertThat(done.await(SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(order).containsExactly(1, 15, 70, 150);
        assertThat(early).isEmpty();
    }

    @Test
    void cancelledTimersDoNotRunAndRepeatedOrLateCancelsAreHarmless() throws Exception {
        List<String> ran = new ArrayList<>();
        CountDownLatch done = new CountDownLatch(1);
        loop.post(() -> {
            Loop.Timer first = loop.schedule(TimeUnit.MILLISECONDS.toNanos(30), () -> ran.add("first"));
            Loop.Timer soon = loop.schedule(TimeUnit.MILLISECONDS.toNanos(2), () -> ran.add("soon"));
            Loop.Timer kept = loop.schedule(TimeUnit.MILLISECONDS.toNanos(30), () -> ran.add("kept"));
            first.cancel();
            first.cancel();
            soon.cancel();
            loop.schedule(TimeUnit.MILLISECONDS.toNanos(100), () -> {
                kept.cancel();
                done.countDown();
            });
        });
        assertThat(done.await(SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(ran).containsExactly("kept");
    }

    @Test
    void aLoopThatTerminatesWithoutBeingClosedIsReportedAsABug() {
        CompletableFuture<Throwable> reported = new CompletableFuture<>();
        try (EventLoops failing = new EventLoops("failing-loop-test", 1, reported::complete)) {
            var _ = failing.current().shutdownGracefully(0, 0, TimeUnit.SECONDS);

            assertThat(reported)
                    .succeedsWithin(SECONDS, TimeUnit.SECONDS)
                    .asString()
                    .contains("terminated unexpectedly");
        }
    }

    @Test
    void theSlicesOfALongJobDoNotDelayTimers() {
        CompletableFuture<Integer> slicesBeforeTimer = new CompletableFuture<>();
        AtomicInteger slices = new AtomicInteger();
        loop.post(() -> {
            loop.schedule(0, () -> slicesBeforeTimer.complete(slices.get()));
            runSlices(slices, 1_000);
        });
        assertThat(slicesBeforeTimer).succeedsWithin(SECONDS, TimeUnit.SECONDS).isEqualTo(1);
    }

    private void runSlices(AtomicInteger completed, int total) {
        if (completed.incrementAndGet() < total) {
            loop.postAfterIo(() -> runSlices(completed, total));
        }
    }
}
