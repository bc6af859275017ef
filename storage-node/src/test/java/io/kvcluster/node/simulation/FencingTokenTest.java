package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.seams.MemoryArchive;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.proto.backup.PlanRestoreRequest;
import io.kvcluster.proto.backup.PlannedRestore;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Fencing tokens keep rising when another cluster, whose clock is behind, continues with the data. */
@Tag("slow")
class FencingTokenTest {
    private static final Key LOCK = DisasterScript.LOCK;
    private static final long SKEW_MILLIS = 1_800;

    private final DisasterScript script = new DisasterScript(new SimRun(1, false), List.of());

    @Test
    void afterAFailover() {
        script.east.cluster.machines.forEach(machine -> machine.clock.offsetMillis(SKEW_MILLIS));
        long token = acquireAndRelease(script.east);
        script.west.await(
                "the release arrives",
                () -> LinkScript.records(script.west, LOCK).stream().allMatch(record -> record.greatestHlc() > token));
        script.link.westLink.remove();

        assertThat(acquireAndRelease(script.west)).isGreaterThan(token);
    }

    @Test
    void afterARestore() throws IOException {
        long token = acquireAndRelease(script.east);
        script.link.runForMillis(2_000);
        MemoryArchive archive = StatusCheck.archive(script.east);
        PlannedRestore plan = RestoreScript.plan(
                archive,
                PlanRestoreRequest.newBuilder().setClusterId(script.east.ring().clusterId()));
        RestoreScript restore = new RestoreScript(
                3,
                3,
                NodeSetup.DEFAULT.restoring(
                        new RestoreScript.Source(archive, plan, 16, Hlc.millis(token) - 10 * SKEW_MILLIS)));
        restore.finish();

        assertThat(acquireAndRelease(restore.script)).isGreaterThan(token);
    }

    @Test
    @Tag("tier2")
    void afterAForcedRecoveryThatLostAHeldLock() {
        AtomicLong token = new AtomicLong();
        script.loseVolumes(script.east, 2, () -> {
            token.set(acquire(script.east));
            script.timeline.write(script.status.millis(), LOCK, token.get());
        });

        assertThat(acquire(script.east)).isGreaterThan(token.get());
    }

    private static long acquireAndRelease(MoveScript cluster) {
        long token = acquire(cluster);
        StrongScript.applied(cluster.delete(LinkScript.first(cluster), LOCK, ConsistencyLevel.STRONG));
        return token;
    }

    private static long acquire(MoveScript cluster) {
        AtomicReference<Outcome> outcome = new AtomicReference<>();
        cluster.await("the lock is granted", () -> {
            outcome.set(cluster.putIfVersion(LinkScript.first(cluster), LOCK, "holder", 0));
            return outcome.get() instanceof Outcome.Applied;
        });
        return ((Outcome.Applied) outcome.get()).version();
    }
}
