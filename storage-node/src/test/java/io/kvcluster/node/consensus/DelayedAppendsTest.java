package io.kvcluster.node.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.kvcluster.node.seams.SimClock;
import io.kvcluster.node.seams.SimLoop;
import io.kvcluster.node.seams.SimWorld;
import io.kvcluster.raft.Entry;
import io.kvcluster.raft.LogPosition;
import io.kvcluster.raft.Message;
import io.kvcluster.raft.Term;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class DelayedAppendsTest {
    private static final long MILLIS = 1_000_000;
    private static final Term TERM = new Term(1, 1);

    private final SimWorld world = new SimWorld(1);
    private final SimClock clock = new SimClock(world);
    private final List<Long> sent = new ArrayList<>();
    private final DelayedAppends held = new DelayedAppends(
            new SimLoop(world, "core", 100), clock, (ring, message) -> sent.add(Long.valueOf(message.toStringUtf8())));

    private static Message.Append append(long previous, int entries) {
        return new Message.Append(
                TERM,
                new LogPosition(previous, TERM),
                Collections.nCopies(entries, new Entry(TERM, 10)),
                previous,
                3,
                0,
                0);
    }

    private void hold(long previous, int entries, long delayMillis) {
        ByteString message = ByteString.copyFromUtf8(Long.toString(previous));
        held.delay(append(previous, entries), message, delayMillis * MILLIS);
    }

    @Test
    void keepsTheSendOrderRegardlessOfDelays() {
        hold(10, 2, 100);
        hold(12, 1, 20);
        world.runForMillis(90);
        assertThat(sent).isEmpty();
        world.runForMillis(20);
        assertThat(sent).containsExactly(10L, 12L);
        assertThat(held.isEmpty()).isTrue();
    }

    @Test
    void anAppendIsSentIfItsTimerFiresBeforeASlowClockReachesTheDueTime() {
        clock.driftPerMillion(-1_000);
        hold(10, 2, 100);
        world.runForMillis(101);
        assertThat(sent).containsExactly(10L);
    }

    @Test
    void aHeartbeatExcludesDelayedEntries() {
        hold(10, 2, 100);
        Message.Append beat = held.heartbeatWithoutDelayed(append(12, 0));
        assertThat(beat.previous().index()).isEqualTo(10);
        assertThat(beat.commit()).isEqualTo(10);
        assertThat(beat.round()).isEqualTo(3);
    }

    @Test
    void aResendReplacesTheDelayedAppends() {
        hold(10, 2, 100);
        hold(12, 1, 100);
        world.runForMillis(50);
        hold(10, 4, 100);
        world.runForMillis(60);
        assertThat(sent).containsExactly(10L);
    }
}
