package io.kvcluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A member that is behind gets what it lacks once, however slowly it answers: else it would have ever more to do, and answer ever more slowly. */
class ProgressTest {
    private static final Term TERM = new Term(1, 1);
    private static final int PATIENCE = 10;

    private final Progress progress = new Progress(101, 0);

    private void sendAll(long now) {
        progress.probeFrom(1);
        progress.sent(
                new Message.Append(TERM, LogPosition.START, Collections.nCopies(100, new Entry(TERM, 1)), 0, 0, 0, 0),
                100,
                now);
    }

    @Test
    void whatWasSentBeforeTheEntriesAndIsRejectedTooIsNoNews() {
        assertThat(progress.awaits(100)).as("nothing is on its way").isTrue();
        sendAll(1);
        assertThat(progress.awaits(100)).isFalse();
        assertThat(progress.awaits(0)).as("the place of the entries themselves").isTrue();
        progress.appended(100);
        assertThat(progress.awaits(100)).isTrue();
    }

    @Test
    void entriesWithoutAnAnswerAreSentAgainEachTimeAfterTwiceAsLong() {
        long now = 0;
        for (int wait = PATIENCE; wait <= 4 * PATIENCE; wait *= 2) {
            sendAll(now);
            progress.retry(PATIENCE, now + wait);
            assertThat(progress.nextIndex()).as("still waited for").isEqualTo(101);
            now += wait + 1;
            progress.retry(PATIENCE, now);
            assertThat(progress.nextIndex()).as("to be sent again").isEqualTo(1);
        }
        sendAll(now);
        progress.appended(100);
        Message.Append more = new Message.Append(
                TERM, new LogPosition(100, TERM), Collections.nCopies(10, new Entry(TERM, 1)), 0, 0, 0, 0);
        progress.sent(more, 10, now);
        progress.retry(PATIENCE, now + PATIENCE + 1);
        assertThat(progress.nextIndex())
                .as("after an answer as soon as at first")
                .isEqualTo(101);
    }

    /** A new leader knows of no entry that a member has. If it began with the first of all, the member would get a copy of all records. */
    @Test
    void noAnswerSaysNothingAboutWhatAMemberLacks() {
        Message.Append first =
                new Message.Append(TERM, new LogPosition(100, TERM), List.of(new Entry(TERM, 0)), 0, 0, 0, 0);
        progress.sent(first, 0, 0);
        progress.retry(PATIENCE, PATIENCE + 1);
        assertThat(progress.nextIndex()).isEqualTo(101);
        progress.sent(first, 0, PATIENCE + 1);
        progress.linkLost();
        assertThat(progress.nextIndex()).isEqualTo(101);
    }

    @Test
    void whoWasAwayForLongNeedNotWaitForLong() {
        long now = 0;
        for (int i = 0; i < 5; i++) {
            sendAll(now);
            now += 100 * PATIENCE;
            progress.retry(PATIENCE, now);
        }
        sendAll(now);
        progress.linkLost();
        assertThat(progress.nextIndex()).isEqualTo(1);
        sendAll(now);
        progress.retry(PATIENCE, now + PATIENCE + 1);
        assertThat(progress.nextIndex()).as("as soon as at first").isEqualTo(1);
    }
}
