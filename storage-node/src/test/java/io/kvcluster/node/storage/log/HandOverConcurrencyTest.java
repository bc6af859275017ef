package io.kvcluster.node.storage.log;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.atomic.AtomicInteger;
import org.jetbrains.lincheck.Lincheck;
import org.jetbrains.lincheck.LincheckAssertionError;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Uses Lincheck to explore thread interleavings at the points where the log's threads share state. */
@Tag("tier2")
class HandOverConcurrencyTest {
    private static final int INTERLEAVINGS = 1_000;

    /** A minimal model of the log's event loop: it counts requested wakeups and the entries taken from the queue. */
    private static final class WriterModel {
        private final boolean clearsWakeupFirst;
        private final AppendQueue inbox = new AppendQueue(10, 1_000);
        private final AtomicInteger pendingWakeups = new AtomicInteger();
        private int taken;

        private WriterModel(boolean clearsWakeupFirst) {
            this.clearsWakeupFirst = clearsWakeupFirst;
        }

        private void append() {
            inbox.offer(LogEntry.idleMark(), false);
            if (inbox.tryClaimWakeup()) {
                pendingWakeups.incrementAndGet();
            }
        }

        /** {@link LogWriter} clears the wakeup flag before it drains the queue. The reverse order can lose a wakeup. */
        private void drainIfWoken() {
            if (pendingWakeups.get() == 0) {
                return;
            }
            pendingWakeups.decrementAndGet();
            if (clearsWakeupFirst) {
                inbox.clearWakeup();
            }
            while (!inbox.isEmpty()) {
                inbox.take();
                taken++;
            }
            if (!clearsWakeupFirst) {
                inbox.clearWakeup();
            }
        }
    }

    private static void appendFromTwoThreadsWhileDraining(boolean clearsWakeupFirst) {
        WriterModel log = new WriterModel(clearsWakeupFirst);
        Thread one = new Thread(log::append);
        Thread two = new Thread(log::append);
        one.start();
        two.start();
        log.drainIfWoken();
        log.drainIfWoken();
        join(one);
        join(two);
        log.drainIfWoken();
        log.drainIfWoken();
        require(log.inbox.isEmpty(), "an entry waits and nobody comes");
        require(log.taken == 2 && log.inbox.depth() == 0, "each entry is taken once");
    }

    private static void join(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException impossible) {
            throw new AssertionError(impossible);
        }
    }

    private static void require(boolean condition, String rule) {
        if (!condition) {
            throw new AssertionError(rule);
        }
    }

    @Test
    void drainsEachEntryOnceInEveryInterleaving() {
        Lincheck.runConcurrentTest(INTERLEAVINGS, () -> appendFromTwoThreadsWhileDraining(true));
    }

    @Test
    void detectsLostWakeupWhenFlagIsClearedAfterDraining() {
        assertThatThrownBy(
                        () -> Lincheck.runConcurrentTest(INTERLEAVINGS, () -> appendFromTwoThreadsWhileDraining(false)))
                .isInstanceOf(LincheckAssertionError.class)
                .hasMessageContaining("an entry waits and nobody comes");
    }

    @Test
    void removesSegmentOnceAndNeverDuringARead() {
        Lincheck.runConcurrentTest(INTERLEAVINGS, () -> {
            SegmentFile.ReferenceCount readers = new SegmentFile.ReferenceCount();
            AtomicInteger removed = new AtomicInteger();
            AtomicInteger readAfterRemoval = new AtomicInteger();
            Runnable read = () -> {
                if (readers.tryAcquire()) {
                    readAfterRemoval.addAndGet(removed.get());
                    readers.release();
                }
            };
            Thread one = new Thread(read);
            Thread two = new Thread(read);
            one.start();
            two.start();
            readers.retire(removed::incrementAndGet);
            join(one);
            join(two);
            require(removed.get() == 1, "removed once");
            require(readAfterRemoval.get() == 0, "nobody reads what is removed");
        });
    }
}
