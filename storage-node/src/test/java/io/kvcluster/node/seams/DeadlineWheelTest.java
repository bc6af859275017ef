package io.kvcluster.node.seams;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeadlineWheelTest {
    private static final long MILLI = 1_000_000;

    private final SimWorld world = new SimWorld(1);
    private final SimClock clock = new SimClock(world);
    private final SimLoop loop = new SimLoop(world, "wheel", 1_000);
    private int timers;
    private final DeadlineWheel wheel = new DeadlineWheel(
            (nanos, task) -> {
                timers++;
                return loop.schedule(nanos, task);
            },
            clock);
    private final List<Long> expired = new ArrayList<>();

    private final class RecordingEntry extends DeadlineWheel.Entry {
        private final long millis;

        private RecordingEntry(long millis) {
            super(clock.nanos() + millis * MILLI);
            this.millis = millis;
        }

        @Override
        protected void expired() {
            wheel.remove(this);
            expired.add(millis);
        }
    }

    private RecordingEntry add(long millis) {
        RecordingEntry due = new RecordingEntry(millis);
        wheel.add(due);
        return due;
    }

    @Test
    void eachExpiresOnceAndNeverEarly() {
        add(45);
        add(30_000); // several revolutions of the wheel ahead
        add(200);
        world.runForMillis(44);
        assertThat(expired).isEmpty();
        world.runForMillis(21);
        assertThat(expired).containsExactly(45L);
        world.runForMillis(29_934);
        assertThat(expired).containsExactly(45L, 200L);
        world.runForMillis(21);
        assertThat(expired).containsExactly(45L, 200L, 30_000L);
    }

    @Test
    void removedEntriesDoNotExpireButOthersInTheBucketDo() {
        List<RecordingEntry> sameBucket = List.of(add(50), add(51), add(52), add(53));
        wheel.remove(sameBucket.get(1));
        wheel.remove(sameBucket.get(3));
        world.runForMillis(100);
        assertThat(expired).containsExactlyInAnyOrder(50L, 52L);
    }

    @Test
    void theWheelSleepsUntilTheEarliestDeadline() {
        add(5_000);
        world.runForMillis(1_000);
        add(100);
        world.runForMillis(121);
        assertThat(expired).containsExactly(100L);
        world.runForMillis(3_900);
        assertThat(expired).containsExactly(100L, 5_000L);
        assertThat(timers).isEqualTo(3);
    }

    @Test
    void entriesExpireAfterAnIdlePeriod() {
        add(10);
        world.runForMillis(60_000);
        add(10);
        world.runForMillis(31);
        assertThat(expired).containsExactly(10L, 10L);
    }
}
