package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.backup.RecoveryPoint;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.seams.MemoryArchive;
import io.kvcluster.node.version.ConflictPolicy;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.Sibling;
import io.kvcluster.proto.backup.PlannedRestore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Restores a simulated cluster's archive into a cluster with other members, partitions and mode, while processes and disks fail. Every replica
 * must end up with exactly the merged records of the plan, which {@link BackupSimulation} checks against the history.
 */
final class RestoreSimulation {
    private static final int FAULT_STEPS = 30;
    private static final long LATER_MILLIS = 3_600_000;

    private final MemoryArchive archive;
    private final RandomGenerator random;
    private final SimCluster source;

    RestoreSimulation(MemoryArchive archive, RandomGenerator random, SimCluster source) {
        this.archive = archive;
        this.random = random;
        this.source = source;
    }

    /** @param points the recovery points of the time, for all partitions */
    void run(long millis, Collection<RecoveryPoint> points) throws IOException {
        PlannedRestore plan = RestoreScript.plan(archive, RestoreScript.latest().setTimeMillis(millis));
        ConflictPolicy policy = ConflictPolicy.named(plan.getConflictResolution());
        Map<Key, KeyRecord> expected = new LinkedHashMap<>();
        for (RecoveryPoint point : points) {
            BackupScript.read(
                    archive,
                    point,
                    (key, record) -> expected.merge(
                            key,
                            record,
                            (one, other) -> policy.merge(one, other).record()));
        }
        int machines = 3 + random.nextInt(2);
        RestoreScript restore = new RestoreScript(
                machines,
                3,
                NodeSetup.DEFAULT.restoring(new RestoreScript.Source(archive, plan, 16, millis + LATER_MILLIS)));
        restore.script.cluster.replacesMembers = true;
        injectFaults(restore);
        assertThat(restore.load(60))
                .as("all partitions are loaded: %s", restore.problems())
                .isTrue();
        restore.script.await(
                "the lost disk is replaced",
                () -> restore.script.cluster.serving().size() == machines);
        restore.script.awaitSettled();
        expected.forEach((key, record) -> assertThat(restore.records(key))
                .as("the restored records of %s", key)
                .map(stored -> policy.view(stored).siblings())
                .containsOnly(policy.view(record).siblings()));
        restore.finish();
        if (policy.equals(ConflictPolicy.LAST_WRITER_WINS)) {
            if (machines == 3 && random.nextBoolean()) {
                restore.script.operator.setSingleLeaderMode(2);
                restore.script.awaitSettled();
                source.reached(Mark.RESTORED_INTO_SINGLE_LEADER);
            }
            expected.forEach((key, record) ->
                    checkReadAndWrite(restore, key, record.siblings().getFirst(), millis + LATER_MILLIS));
        }
        assertThat(restore.script.cluster.violation()).isEmpty();
        source.reached(Mark.RESTORED_INTO_A_CLUSTER);
    }

    private void injectFaults(RestoreScript restore) {
        boolean diskLost = false;
        for (int step = random.nextInt(FAULT_STEPS); step > 0; step--) {
            archive.setAvailable(random.nextInt(6) > 0);
            restore.script.cluster.world.at(random.nextInt(20_000_000), () -> {
                SimMachine victim =
                        restore.machines().get(random.nextInt(restore.machines().size()));
                switch (random.nextInt(8)) {
                    case 0 -> victim.kill();
                    case 1 -> victim.losePower();
                    default -> victim.boot();
                }
            });
            restore.assign();
            if (!diskLost && random.nextInt(60) == 0) {
                diskLost = true;
                restore.machines().getLast().loseDisk();
                source.reached(Mark.DISK_LOST_WHILE_LOADING);
            }
        }
        archive.setAvailable(true);
        restore.machines().forEach(SimMachine::boot);
    }

    private static void checkReadAndWrite(RestoreScript restore, Key key, Sibling newest, long nowMillis) {
        assertThat(restore.get(key))
                .as("the restored value of %s", key)
                .isEqualTo(
                        newest.isLive(nowMillis)
                                ? List.of(new String(newest.value(), StandardCharsets.UTF_8))
                                : List.of());
        restore.script.await(
                key + " is written",
                () -> restore.machines().stream()
                        .anyMatch(machine ->
                                restore.script.put(machine, key, "after the restore", ConsistencyLevel.QUORUM)
                                        instanceof Outcome.Applied));
        assertThat(restore.get(key)).containsExactly("after the restore");
    }
}
