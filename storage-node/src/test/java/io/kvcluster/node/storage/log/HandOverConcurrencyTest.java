package io.kvcluster.node.storage.log;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.atomic.AtomicInteger;
import org.jetbrains.lincheck.Lincheck;
import org.jetbrains.lincheck.LincheckAssertionError;
import org.junit.jupiter.api.Test;

/** Uses Lincheck to explore thread interleavings at the points where the log's threads share state. */
class HandOverConcurrencyTest {
    private static final int ORDERS = 1_000;

    /** A minimal model of the log's event loop: it counts requested wakeups and the entries taken from the queue. */
    private static final class Log {
        private final boolean asksFirst;
        private final AppendQueue inbox = new AppendQueue(10, 1_000);
        private final AtomicInteger turns = new AtomicInteger();
        private int taken;

        private Log(boolean asksFirst) {
            this.asksFirst = asksFirst;
        }

        private void append() {
            inbox.offer(LogEntry.idleMark(), false);
            if (inbox.tryClaimWakeup()) {
                turns.incrementAndGet();
            }
        }

        /** {@link LogWriter} clears the wakeup flag before it drains the queue. The reverse order can lose a wakeup. */
        private void turnIfAsked() {
            if (turns.get() == 0) {
                return;
            }
            turns.decrementAndGet();
            if (asksFirst) {
                inbox.clearWakeup();
            }
            while (!inbox.isEmpty()) {
                inbox.take();
                taken++;
            }
            if (!asksFirst) {
                inbox.clearWakeup();
            }
        }
    }

    private static void twoAppendWhileTheLogTakes(boolean asksFirst) {
        Log log = new Log(asksFirst);
        Thread one = new Thread(log::append);
        Thread two = new Thread(log::append);
        one.start();
        two.start();
        log.turnIfAsked();
        log.turnIfAsked();
        join(one);
        join(two);
        log.turnIfAsked();
        log.turnIfAsked();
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
    void whatIsAppendedIsTakenOnceHoweverThreadsMeet() {
        Lincheck.runConcurrentTest(ORDERS, () -> twoAppendWhileTheLogTakes(true));
    }

    @Test
    void aLogThatSaysThatItCameAfterItTookLosesAnEntryAndIsCaught() {
        assertThatThrownBy(() -> Lincheck.runConcurrentTest(ORDERS, () -> twoAppendWhileTheLogTakes(false)))
                .isInstanceOf(LincheckAssertionError.class)
                .hasMessageContaining("an entry waits and nobody comes");
    }

    @Test
    void aSegmentIsRemovedOnceAndNeverUnderAReader() {
        Lincheck.runConcurrentTest(ORDERS, () -> {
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
