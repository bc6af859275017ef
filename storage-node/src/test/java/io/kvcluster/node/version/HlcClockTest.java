package io.kvcluster.node.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvcluster.testing.Property;
import java.util.Arrays;
import java.util.HashSet;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class HlcClockTest {
    private static final long NOW = 1_800_000_000_000L;
    private static final int STEP = HlcClock.STEP;
    private long wall = NOW;

    @Test
    void timestampHas48BitsOfMillisecondsAnd16OfCounter() {
        long stamp = Hlc.of(NOW, 0xffff);

        assertThat(stamp).isEqualTo(NOW * 65_536 + 65_535);
        assertThat(Hlc.millis(stamp)).isEqualTo(NOW);
        assertThat(Hlc.counter(stamp)).isEqualTo(65_535);
        assertThat(Hlc.millis(stamp + 1)).isEqualTo(NOW + 1);
        assertThat(Hlc.counter(stamp + 1)).isZero();
        assertThat(Hlc.text(stamp)).isEqualTo("1800000000000+65535");
        assertThat(Hlc.of(Hlc.MAX_MILLIS, Hlc.MAX_COUNTER)).isEqualTo(Long.MAX_VALUE);
        assertThat(Hlc.of(0, 0)).isZero();
    }

    @Test
    void rejectsOutOfRangeMillisecondsAndCounter() {
        assertThatThrownBy(() -> Hlc.of(-1, 0)).hasMessage("HLC milliseconds -1: 0..140737488355327 is allowed");
        assertThatThrownBy(() -> Hlc.of(Hlc.MAX_MILLIS + 1, 0)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> Hlc.of(0, -1)).hasMessage("HLC counter -1: 0..65535 is allowed");
        assertThatThrownBy(() -> Hlc.of(0, 65_536)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void issuesNoTimestampBeforeFirstReservation() {
        HlcClock clock = new HlcClock(() -> wall, 0);

        assertThat(clock.next(0)).isEmpty();
        clock.reserved(clock.reservationWanted().orElseThrow());
        assertThat(clock.next(0)).hasValue(Hlc.of(NOW, 0));
        assertThat(clock.next(0)).hasValue(Hlc.of(NOW, STEP));
    }

    @Test
    void followsWallClockAndStaysMonotonicWhenItGoesBack() {
        HlcClock clock = ready(0);

        assertThat(clock.next(0)).hasValue(Hlc.of(NOW, 0));
        wall = NOW + 5;
        assertThat(clock.next(0)).hasValue(Hlc.of(NOW + 5, 0));
        wall = NOW - 1_000_000;
        assertThat(clock.next(0)).hasValue(Hlc.of(NOW + 5, STEP));
        wall = -7;
        assertThat(clock.next(0)).hasValue(Hlc.of(NOW + 5, 2 * STEP));
        assertThat(clock.last()).isEqualTo(Hlc.of(NOW + 5, 2 * STEP));
        assertThat(clock.now()).isEqualTo(Hlc.of(NOW + 5, 2 * STEP));
        wall = NOW + 6;
        assertThat(clock.now()).isEqualTo(Hlc.of(NOW + 6, 0));
        assertThat(clock.last()).isEqualTo(Hlc.of(NOW + 5, 2 * STEP));
    }

    @Test
    void counterOverflowCarriesIntoMilliseconds() {
        HlcClock clock = ready(Hlc.of(NOW, Hlc.MAX_COUNTER));

        assertThat(clock.next(0)).hasValue(Hlc.of(NOW + 1, 0));
    }

    @Test
    void startsAboveItsFloorHoweverFarTheWallClockIsBehind() {
        HlcClock clock = new HlcClock(() -> wall, Hlc.of(NOW + 1_000_000, 3 * STEP));
        assertThat(clock.next(0)).isEmpty();
        clock.reserved(clock.reservationWanted().orElseThrow());

        assertThat(clock.next(0)).hasValue(Hlc.of(NOW + 1_000_000, 4 * STEP));
    }

    @Test
    void neverPassesItsCeiling() {
        HlcClock clock = new HlcClock(() -> wall, 0);
        clock.reserved(Hlc.of(NOW, STEP));

        assertThat(clock.next(0)).hasValue(Hlc.of(NOW, 0));
        assertThat(clock.next(0)).hasValue(Hlc.of(NOW, STEP));
        assertThat(clock.next(0)).isEmpty();
        wall = NOW + 1;
        assertThat(clock.next(0)).isEmpty();
        clock.reserved(Hlc.of(NOW - 1, 0));
        assertThat(clock.next(0)).isEmpty();
        clock.reserved(Hlc.of(NOW + 1, 0));
        assertThat(clock.next(0)).hasValue(Hlc.of(NOW + 1, 0));
    }

    @Test
    void timestampsLagWallClockWhileReservationIsLate() {
        HlcClock clock = new HlcClock(() -> wall, 0);
        clock.reserved(Hlc.of(NOW + 10, 0));
        assertThat(clock.next(0)).hasValue(Hlc.of(NOW, 0));
        wall = NOW + 11;

        assertThat(clock.next(0)).hasValue(Hlc.of(NOW, STEP));
    }

    @Test
    void observedTimestampAboveCeilingBlocksUntilNextReservation() {
        HlcClock clock = ready(0);
        long far = Hlc.of(NOW + HlcClock.RESERVE_MILLIS + 1, 0);
        clock.observe(far);

        assertThat(clock.next(0)).isEmpty();
        clock.reserved(clock.reservationWanted().orElseThrow());
        assertThat(clock.next(0)).hasValue(far + STEP);
    }

    @Test
    void requestsEachReservationOnceBeforeCurrentOneRunsOut() {
        HlcClock clock = new HlcClock(() -> wall, 0);

        assertThat(clock.reservationWanted()).hasValue(Hlc.of(NOW + HlcClock.RESERVE_MILLIS, 0));
        assertThat(clock.reservationWanted()).isEmpty();
        clock.reserved(Hlc.of(NOW + HlcClock.RESERVE_MILLIS, 0));
        assertThat(clock.reservationWanted()).isEmpty();
        wall = NOW + HlcClock.RESERVE_MILLIS - HlcClock.RENEW_MILLIS;
        assertThat(clock.reservationWanted()).isEmpty();
        wall++;
        assertThat(clock.reservationWanted()).hasValue(Hlc.of(wall + HlcClock.RESERVE_MILLIS, 0));
        assertThat(clock.reservationWanted()).isEmpty();
    }

    @Test
    void usesReservationMadeByAnotherLoop() {
        HlcClock clock = new HlcClock(() -> wall, 0);
        clock.reserved(Hlc.of(NOW + HlcClock.RESERVE_MILLIS, 0));

        assertThat(clock.reservationWanted()).isEmpty();
    }

    @Test
    void rejectsInvalidArguments() {
        HlcClock clock = ready(0);

        assertThatThrownBy(() -> clock.observe(-1)).hasMessage("HLC -1: a timestamp must not be negative");
        assertThatThrownBy(() -> clock.reserved(-1)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new HlcClock(() -> wall, -1)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> clock.next(1_024)).hasMessage("timestamp suffix is 1024, but must be 0..1023");
        assertThatThrownBy(() -> clock.next(-1)).isInstanceOf(IllegalArgumentException.class);
    }

    /** Each try runs 100 random events: wall clock changes, messages, reservations and restarts. */
    @Property
    void timestampsIncreaseAcrossRestarts(long seed) {
        Random random = new Random(seed);
        wall = NOW;
        long durable = 0;
        long given = 0;
        // Highest observed remote timestamp. A restart forgets it unless it reached the log, which determines the
        // floor.
        long seen = 0;
        HlcClock clock = new HlcClock(() -> wall, 0);
        for (int event = 0; event < 100; event++) {
            switch (random.nextInt(8)) {
                case 0 -> wall += random.nextInt(20_000) - 8_000;
                case 1 -> {
                    long remote = Hlc.of(wall + random.nextInt(6_000) - 3_000, random.nextInt(65_536));
                    clock.observe(remote);
                    seen = Math.max(seen, remote);
                }
                case 2, 3 -> {
                    OptionalLong wanted = clock.reservationWanted();
                    if (wanted.isPresent()) {
                        durable = Math.max(durable, wanted.getAsLong());
                        clock.reserved(wanted.getAsLong());
                    }
                }
                case 4 -> {
                    if (random.nextInt(10) == 0) {
                        clock = new HlcClock(() -> wall, durable);
                        seen = 0;
                    }
                }
                default -> {
                    int ending = random.nextInt(STEP);
                    OptionalLong stamp = clock.next(ending);
                    assertThat(stamp.isPresent() || !clock.isReady()).isTrue();
                    if (stamp.isPresent()) {
                        assertThat(stamp.getAsLong() % STEP).isEqualTo(ending);
                        assertThat(stamp.getAsLong())
                                .isGreaterThan(Math.max(given, seen))
                                .isLessThanOrEqualTo(durable);
                        given = stamp.getAsLong();
                    }
                }
            }
        }
    }

    /**
     * Holds even for stores that have the same wall time and the same last timestamp, whenever they exchange timestamps
     * or restart.
     */
    @Property
    void timestampsAreUniqueAcrossStores(long seed) {
        Random random = new Random(seed);
        // Some tries start late enough to renew their reservations.
        wall = NOW + random.nextLong(-HlcClock.RESERVE_MILLIS, HlcClock.RESERVE_MILLIS);
        int stores = 2 + random.nextInt(4);
        int firstIndex = random.nextInt(STEP - stores);
        HlcClock[] clocks = new HlcClock[stores];
        long[] durable = new long[stores];
        Arrays.setAll(clocks, i -> ready(0));
        Set<Long> given = new HashSet<>();
        for (int event = 0; event < 300; event++) {
            wall += random.nextInt(20) == 0 ? random.nextInt(5) - 2 : 0;
            int store = random.nextInt(stores);
            HlcClock clock = clocks[store];
            clock.reservationWanted().ifPresent(upTo -> {
                durable[store] = upTo;
                clock.reserved(upTo);
            });
            switch (random.nextInt(12)) {
                case 0 -> clocks[store] = ready(Math.max(durable[store], clock.last()));
                case 1, 2, 3 -> clock.observe(clocks[random.nextInt(stores)].last());
                default ->
                    clock.next(firstIndex + store)
                            .ifPresent(stamp -> assertThat(given.add(stamp)).isTrue());
            }
        }
        assertThat(given).hasSizeGreaterThan(100);
    }

    @Test
    void staysAtWallTimeForUpTo64TimestampsPerMillisecond() {
        HlcClock clock = ready(0);
        assertThat(HlcClock.PER_MILLI).isEqualTo(64);
        for (int milli = 0; milli < 100; milli++) {
            for (int i = 0; i < HlcClock.PER_MILLI; i++) {
                assertThat(Hlc.millis(clock.next(1_023).orElseThrow())).isEqualTo(wall);
            }
            wall++;
        }
        wall--;
        assertThat(Hlc.millis(clock.next(1_023).orElseThrow()))
                .as("the 65th timestamp borrows from the next millisecond")
                .isEqualTo(wall + 1);
    }

    private HlcClock ready(long floor) {
        HlcClock clock = new HlcClock(() -> wall, floor);
        clock.reserved(Math.max(floor, Hlc.of(NOW, 0)) + (HlcClock.RESERVE_MILLIS << Hlc.COUNTER_BITS));
        return clock;
    }

    @Test
    void firstTimestampAfterIdleTimeIsCurrentEvenIfItsReservationIsSlow() {
        AtomicLong millis = new AtomicLong(1_000_000);
        HlcClock idle = new HlcClock(millis::get, 0);
        idle.reserved(idle.reservationWanted().orElseThrow());
        assertThat(idle.next(0)).isPresent();

        long requestMillis = millis.addAndGet(60_000);
        long wanted = idle.reservationWanted().orElseThrow();
        assertThat(idle.next(0)).as("a timestamp from the old reservation").isEmpty();

        millis.addAndGet(3_000);
        idle.reserved(wanted);
        assertThat(idle.reservationWanted()).isPresent();
        assertThat(Hlc.millis(idle.next(0).orElseThrow())).isEqualTo(requestMillis);
    }
}
