package io.kvcluster.node.seams;

import java.util.concurrent.CountDownLatch;
import org.jetbrains.lincheck.Lincheck;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Uses Lincheck to explore interleavings of a parking loop and the threads that post tasks to it. */
@Tag("tier2")
class ThreadLoopConcurrencyTest {
    private static final int INTERLEAVINGS = 100;

    /** A missed wake-up leaves this thread waiting, which Lincheck reports as a deadlock. */
    @Test
    void postingFromAnyThreadWakesTheLoop() {
        Lincheck.runConcurrentTest(INTERLEAVINGS, () -> {
            ThreadLoop loop = new ThreadLoop("loop", 10, bug -> {});
            CountDownLatch ran = new CountDownLatch(2);
            loop.start();
            Thread other = new Thread(() -> loop.post(ran::countDown));
            other.start();
            loop.post(ran::countDown);
            try {
                ran.await();
                other.join();
            } catch (InterruptedException impossible) {
                throw new AssertionError(impossible);
            }
            loop.stop();
        });
    }
}
