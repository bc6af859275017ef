package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.NodeCore;
import io.kvcluster.node.backup.RestorePlanner;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.Archive;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.proto.backup.ArchiveProblem;
import io.kvcluster.proto.backup.PlanRestoreRequest;
import io.kvcluster.proto.backup.PlannedRestore;
import io.kvcluster.proto.backup.RestorePartitionsRequest;
import io.kvcluster.proto.backup.RestoreStatus;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A scripted cluster whose first ring is loading. The script takes the operator's part in the restore. */
final class RestoreScript {
    static final String CLUSTER_ID = "00000000-0000-4000-8000-000000000002";
    private static final int COVER_LAG_MILLIS = 1_000;

    final MoveScript script;
    private final PlannedRestore plan;

    /** @param clockMillis the wall-clock time at which the cluster starts */
    record Source(Archive archive, PlannedRestore plan, int partitions, long clockMillis) {}

    RestoreScript(int machines, int replicas, NodeSetup setup) {
        int majority = replicas / 2 + 1;
        plan = setup.restore().orElseThrow().plan();
        script = new MoveScript(
                machines,
                replicas,
                majority,
                majority,
                new SimPlan.RepairPlan(500, COVER_LAG_MILLIS, 3_600_000, 100),
                MoveFault.NONE,
                setup);
    }

    static PlannedRestore plan(Archive archive, PlanRestoreRequest.Builder request) throws IOException {
        return new RestorePlanner(archive, request.build()).plan(0);
    }

    static PlanRestoreRequest.Builder latest() {
        return PlanRestoreRequest.newBuilder().setCluster("sim");
    }

    List<SimMachine> machines() {
        return script.cluster.machines;
    }

    /** Distributes the source partitions among the members, and lets 50 ms pass. */
    void assign() {
        List<Member> members = script.ring().members().stream()
                .filter(member -> member.getState() != MemberState.REPLACED)
                .toList();
        for (int i = 0; i < members.size(); i++) {
            RestorePartitionsRequest.Builder request =
                    RestorePartitionsRequest.newBuilder().setPlan(plan.getPlan());
            for (int partition = i; partition < plan.getPartitions(); partition += members.size()) {
                request.addPartitions(partition);
            }
            core(members.get(i)).ifPresent(core -> core.backups().restorePartitions(request.build(), _ -> {}));
        }
        script.cluster.world.runForMillis(50);
    }

    /** Returns false if the partitions are not loaded in time. */
    boolean load(int seconds) {
        for (int step = 0; step < 20 * seconds && !isLoaded(); step++) {
            assign();
        }
        return isLoaded();
    }

    boolean isLoaded() {
        return statuses()
                        .flatMap(status -> status.getLoadedList().stream())
                        .distinct()
                        .count()
                == plan.getPartitions();
    }

    List<ArchiveProblem> problems() {
        return statuses()
                .filter(RestoreStatus::hasProblem)
                .map(RestoreStatus::getProblem)
                .toList();
    }

    private Stream<RestoreStatus> statuses() {
        return script.ring().members().stream()
                .flatMap(member -> core(member).stream())
                .flatMap(core -> core.backups().restoreStatus().stream())
                .filter(status -> status.getRecoveryEpoch() == script.ring().recoveryEpoch());
    }

    private Optional<NodeCore> core(Member member) {
        return Optional.ofNullable(script.cluster.machine(member.getName()).core())
                .filter(core -> core.store().identity().storeIdText().equals(member.getStoreId()));
    }

    /** Loads all partitions, and lets the cluster serve clients. */
    void finish() {
        assertThat(load(60)).as("all partitions are loaded: %s", problems()).isTrue();
        script.operator.finishLoading();
        script.awaitSettled();
        script.await(
                "all nodes are linked",
                () -> script.cluster.converged(script.ring().epoch()));
    }

    /** Returns the key's record on each of its replicas. */
    List<KeyRecord> records(Key key) {
        int partition = script.ring().partitionOf(key.bytes());
        return script.machines(script.ring().replicas(partition)).stream()
                .map(machine -> new ReplicaProbe(script, machine, partition).record(key))
                .toList();
    }

    List<String> get(Key key) {
        return script.get(machines().getFirst(), key, ConsistencyLevel.QUORUM);
    }
}
