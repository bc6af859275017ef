package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.ring.Ring;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A transaction holds a key on another loop of its home's log, while it waits for a partition of another log. */
class LocalLockTest extends SharedLogScript {
    private final int local;
    private final SimMachine leader;

    LocalLockTest() {
        super(5, archiving());
        share();
        Ring ring = script.ring();
        local = ring.partitionsOf(ring.log(0)).stream()
                .filter(p -> p % 2 == 1)
                .findFirst()
                .orElseThrow();
        script.cluster.world.runForMillis(15_000);
        leader = script.leader(0);
    }

    /** Returns a timestamp after that of the lock. */
    private long lockAndWait() {
        Ring ring = script.ring();
        int remote = IntStream.range(0, ring.partitions())
                .filter(p -> !ring.log(p).equals(ring.log(0)))
                .findFirst()
                .orElseThrow();
        Transaction txn = increment(script.keyOf(0), script.keyOf(local), script.keyOf(remote));
        submit(leader, txn);
        assertAllCommit();
        gate.hold(TwoPhaseScript.LOCK);
        submit(leader, txn, 600_000);
        gate.awaitHeld(TwoPhaseScript.LOCK);
        return Hlc.of(leader.clock.wallMillis() + 100, 0);
    }

    @Test
    void noClosedTimePassesTheLock() {
        AtomicLong closed = followClosedTime(leader, local);
        long locked = lockAndWait();
        script.cluster.world.runForMillis(3_000);

        assertThat(closed.get()).as("value").isPositive().isLessThan(locked);
        gate.release();
        assertAllCommit();
        script.await("a later time is closed", () -> closed.get() > locked);
    }

    @Test
    void noPromiseToRepairPassesTheLock() {
        long locked = lockAndWait();
        for (int i = 0; i < 6; i++) {
            script.cluster.world.runForMillis(20_000); // The watermark is a minute behind.
            new Replicas(script.cluster).repairNow();
        }
        script.cluster.world.runForMillis(3_000);

        assertThat(new ReplicaProbe(script, leader, local).coverage())
                .as("value")
                .isPositive()
                .isLessThan(locked);
        gate.release();
        assertAllCommit();
    }
}
