package io.kvcluster.ring.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.proto.ring.MovePhase;
import io.kvcluster.ring.Ring;
import org.junit.jupiter.api.Test;

/** Changes of quorums and mode while one of three members is down. */
class QuorumChangeTest {
    @Test
    void writeThreeIsLoweredToTwoWithAFollowerDown() {
        FakeStores stores = FakeStores.of(3, 0, singleLeader(3)).down(2);

        assertThat(stores.run(singleLeader(2))).isEqualTo(new RingMachine.Settled());
        assertThat(stores.ring.write(0)).isEqualTo(2);
    }

    @Test
    void aChangeThatWouldStopAWorkingClusterDoesNotBegin() {
        assertBlocked(
                singleLeader(2),
                singleLeader(1),
                "a leader with write 1 needs 3 live replicas and only 2 are up (down: demo-2)");
        assertBlocked(singleLeader(2), singleLeader(3), "a leader with write 3 needs 3 live replicas");
        assertBlocked(singleLeader(1), singleLeader(2), "an election with the current write 1 needs 3 live replicas");
        assertBlocked(singleLeader(2), DesiredRingState.of(3, 3, 1), "read 3 and write 1 need 3 live replicas");
        assertBlocked(
                DesiredRingState.of(3, 2, 2), DesiredRingState.of(3, 1, 3), "read 1 and write 3 need 3 live replicas");
        assertBlocked(DesiredRingState.of(3, 2, 2), singleLeader(1), "a leader with write 1 needs 3 live replicas");
    }

    @Test
    void aChangeInProgressWaitsInEachPhaseWhenAMemberGoesDown() {
        FakeStores stores = FakeStores.of(3, 0, singleLeader(2));
        for (MovePhase phase : new MovePhase[] {MovePhase.COPY, MovePhase.READ_NEW}) {
            stores.up(2).step(singleLeader(1));
            stores.reports(singleLeader(1)); // every member adopts the ring

            assertThat(stores.down(2).step(singleLeader(1))).isInstanceOf(RingMachine.Waiting.class);
            assertThat(stores.ring.move(0).getPhase()).isEqualTo(phase);
        }
        assertThat(stores.up(2).run(singleLeader(1))).isEqualTo(new RingMachine.Settled());
    }

    private static void assertBlocked(DesiredRingState from, DesiredRingState to, String reason) {
        FakeStores stores = FakeStores.of(3, 0, from).down(2);
        Ring before = stores.ring;

        assertThat(stores.run(to))
                .isInstanceOfSatisfying(
                        RingMachine.Waiting.class,
                        waiting -> assertThat(waiting.waits())
                                .allSatisfy(wait -> assertThat(wait.reason()).contains(reason)));
        assertThat(stores.ring).isEqualTo(before);
        assertThat(stores.up(2).run(to)).isEqualTo(new RingMachine.Settled());
    }

    private static DesiredRingState singleLeader(int write) {
        return DesiredRingState.of(3, 2, write).withSingleLeader(true);
    }
}
