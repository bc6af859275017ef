package io.kvcluster.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.membership.TestRings;
import io.kvcluster.node.storage.MemoryRecordStore;
import io.kvcluster.node.version.Actor;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.HlcClock;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReservedTimestampsTest {
    private static final long FLOOR = Hlc.of(1_000, 0);

    private final List<String> events = new ArrayList<>();
    private final SteppedLoop loop = new SteppedLoop();
    private final MemoryRecordStore store = new MemoryRecordStore(loop, FLOOR);
    private long wallMillis = 1_000;
    private long observed = FLOOR;
    private long lastIssued = FLOOR;
    private @Nullable Ring ring = Ring.require(TestRings.first("a", "b", "c"));
    private final ReservedTimestamps timestamps = new ReservedTimestamps(
            new HlcClock(() -> wallMillis, FLOOR),
            new Actor(1, 1),
            store,
            loop,
            new Node(),
            new TimestampSuffix(() -> ring, TestRings.storeId("c")));

    private final class Node implements NodeTime {
        @Override
        public long lowerBound() {
            return observed;
        }

        @Override
        public long greatest() {
            return Math.max(observed, lastIssued);
        }

        @Override
        public void recordIssued(long stamp) {
            lastIssued = Math.max(lastIssued, stamp);
        }

        @Override
        public void advancePast(long stamp) {
            observed = Math.max(observed, stamp);
        }
    }

    @Test
    void timestampWaitsForFirstReservation() {
        timestamps.whenReady(0, () -> events.add("ready"));
        assertThat(events).isEmpty();
        loop.runAll();
        assertThat(events).containsExactly("ready");
        assertThat(timestamps.next(0).orElseThrow().hlc()).isGreaterThan(FLOOR).isLessThanOrEqualTo(store.reservedHlc);
    }

    @Test
    void whenPastCompletesImmediatelyUpToRecoveredFloor() {
        timestamps.whenPast(FLOOR, () -> events.add("past"));
        assertThat(events).containsExactly("past");
    }

    @Test
    void whenPastWaitsForDurableHigherReservation() {
        long expiry = Hlc.of(9_000, 0);
        timestamps.whenPast(expiry, () -> events.add("past with " + (store.reservedHlc > expiry)));
        assertThat(events).isEmpty();
        assertThat(observed)
                .as("the clock advances immediately, so no later frame carries a lower timestamp")
                .isEqualTo(expiry);
        loop.runAll();
        assertThat(events).containsExactly("past with true");
        assertThat(timestamps.now()).isGreaterThanOrEqualTo(expiry);
    }

    @Test
    void repeatedWhenPastNeedsNoSecondReservation() {
        long expiry = Hlc.of(9_000, 0);
        timestamps.whenPast(expiry, () -> events.add("first"));
        loop.runAll();
        timestamps.whenPast(expiry, () -> events.add("second"));
        assertThat(events).containsExactly("first", "second");
        assertThat(loop.tasks).isEmpty();
    }

    @Test
    void timestampSuffixIsMemberIndexAndNonMemberGetsNoTimestamp() {
        timestamps.whenReady(0, () -> events.add("ready"));
        loop.runAll();
        assertThat(timestamps.next(0).orElseThrow().hlc() % Hlc.SUFFIXES).isEqualTo(2);
        ring = Ring.require(TestRings.first("a", "b"));
        assertThat(timestamps.next(0)).isEmpty();
    }

    @Test
    void timestampsNeedNotExceedThoseOfOtherLoops() {
        timestamps.whenReady(0, () -> events.add("ready"));
        loop.runAll();
        long ofTheOther = Hlc.of(1_200, 0);
        lastIssued = ofTheOther;
        assertThat(timestamps.next(0).orElseThrow().hlc()).isLessThan(ofTheOther);
        assertThat(timestamps.now())
                .as("the current time includes other loops' timestamps")
                .isEqualTo(ofTheOther);
        observed = ofTheOther;
        assertThat(timestamps.next(0).orElseThrow().hlc()).isGreaterThan(ofTheOther);
    }
}
