package io.kvcluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A lagging follower receives each missing entry once, even if it responds slowly. Duplicates would add to its load and
 * slow it down further.
 */
class ProgressTest {
    private static final Term TERM = new Term(1, 1);
    private static final int RETRY_TICKS = 10;

    private final Progress progress = new Progress(101, 0);

    private void sendAll(long now) {
        progress.probeFrom(1);
        progress.sent(
                new Message.Append(TERM, LogPosition.START, Collections.nCopies(100, new Entry(TERM, 1)), 0, 0, 0, 0),
                100,
                now);
    }

    @Test
    void ignoresRejectionsOfMessagesSentBeforeTheEntriesInFlight() {
        assertThat(progress.awaits(100)).as("no entries are in flight").isTrue();
        sendAll(1);
        assertThat(progress.awaits(100)).isFalse();
        assertThat(progress.awaits(0))
                .as("the position that precedes the entries in flight")
                .isTrue();
        progress.appended(100, false);
        assertThat(progress.awaits(100)).isTrue();
    }

    @Test
    void resendsUnacknowledgedEntriesWithExponentialBackoff() {
        long now = 0;
        for (int wait = RETRY_TICKS; wait <= 4 * RETRY_TICKS; wait *= 2) {
            sendAll(now);
            progress.retry(RETRY_TICKS, now + wait);
            assertThat(progress.nextIndex()).as("the response is still awaited").isEqualTo(101);
            now += wait + 1;
            progress.retry(RETRY_TICKS, now);
            assertThat(progress.nextIndex())
                    .as("the entries are due to be resent")
                    .isEqualTo(1);
        }
        sendAll(now);
        progress.appended(100, false);
        Message.Append more = new Message.Append(
                TERM, new LogPosition(100, TERM), Collections.nCopies(10, new Entry(TERM, 1)), 0, 0, 0, 0);
        progress.sent(more, 10, now);
        progress.retry(RETRY_TICKS, now + RETRY_TICKS + 1);
        assertThat(progress.nextIndex()).as("a response resets the backoff").isEqualTo(101);
    }

    /**
     * A new leader does not know which entries a follower has. Restarting from the first entry after a timeout would
     * cause a needless state transfer.
     */
    @Test
    void aTimeoutDoesNotRewindToTheStartOfTheLog() {
        Message.Append first =
                new Message.Append(TERM, new LogPosition(100, TERM), List.of(new Entry(TERM, 0)), 0, 0, 0, 0);
        progress.sent(first, 0, 0);
        progress.retry(RETRY_TICKS, RETRY_TICKS + 1);
        assertThat(progress.nextIndex()).isEqualTo(101);
        progress.sent(first, 0, RETRY_TICKS + 1);
        progress.linkLost();
        assertThat(progress.nextIndex()).isEqualTo(101);
    }

    @Test
    void aLostLinkResetsTheBackoff() {
        long now = 0;
        for (int i = 0; i < 5; i++) {
            sendAll(now);
            now += 100 * RETRY_TICKS;
            progress.retry(RETRY_TICKS, now);
        }
        sendAll(now);
        progress.linkLost();
        assertThat(progress.nextIndex()).isEqualTo(1);
        sendAll(now);
        progress.retry(RETRY_TICKS, now + RETRY_TICKS + 1);
        assertThat(progress.nextIndex()).as("a lost link resets the backoff").isEqualTo(1);
    }

    @Test
    void aLargeAppendIsResentLaterThanASmallOne() {
        Progress follower = new Progress(1, 0);
        follower.sent(
                new Message.Append(
                        TERM, LogPosition.START, Collections.nCopies(1, new Entry(TERM, 1 << 20)), 0, 0, 0, 0),
                1 << 20,
                0);

        follower.retry(10, 40);
        assertThat(follower.nextIndex()).isEqualTo(2);

        follower.retry(10, 41);
        assertThat(follower.nextIndex()).isEqualTo(1);
    }
}
