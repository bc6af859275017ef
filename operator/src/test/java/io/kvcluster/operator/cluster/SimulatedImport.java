package io.kvcluster.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hashing;
import io.kvcluster.proto.backup.ArchiveProblem;
import io.kvcluster.proto.backup.PlanRestoreRequest;
import io.kvcluster.proto.backup.PlanRestoreResponse;
import io.kvcluster.proto.backup.PlannedRestore;
import io.kvcluster.proto.backup.RestorePartitionsRequest;
import io.kvcluster.proto.backup.RestorePartitionsResponse;
import io.kvcluster.proto.backup.RestoreStatus;
import io.kvcluster.ring.Ring;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The nodes' side of a restore for {@link ClusterSimulator}. It tracks which data each partition has received. */
final class SimulatedImport {
    static final int SOURCE_PARTITIONS = 16;

    /** The requests that produced a plan. The source keeps archiving, so no two plans are the same. */
    final List<PlanRestoreRequest> plans = new ArrayList<>();

    String conflictResolution = "LastWriterWins";
    String resolver = "";
    boolean clientAuthRequired;
    String namespace = "ns";
    /** Returned instead of a plan, and reported instead of importing. */
    @Nullable ArchiveProblem problem;

    private final Set<String> planning = new HashSet<>();
    private final Map<String, RestoreStatus.Builder> work = new HashMap<>();
    /** The source partitions that each partition of the new cluster has imported. */
    private final Map<Integer, Set<Integer>> content = new HashMap<>();

    /** The first call starts the work, and the second returns its result. */
    PlanRestoreResponse plan(String pod, PlanRestoreRequest request) {
        PlanRestoreResponse.Builder response = PlanRestoreResponse.newBuilder();
        if (planning.add(pod)) {
            return response.build();
        }
        planning.remove(pod);
        if (problem != null) {
            return response.setProblem(problem).build();
        }
        plans.add(request);
        String plan = "plan " + plans.size();
        return response.setPlanned(PlannedRestore.newBuilder()
                        .setPlan(plan)
                        .setPlanSha256(sha256(plan))
                        .setClusterId("source-id")
                        .setNamespace(namespace)
                        .setPartitions(SOURCE_PARTITIONS)
                        .setConflictResolution(conflictResolution)
                        .setResolver(resolver)
                        .setClientAuthRequired(clientAuthRequired)
                        .setCompleteUntilMillis(1_000L * plans.size()))
                .build();
    }

    RestorePartitionsResponse assign(String pod, Ring ring, RestorePartitionsRequest request) {
        assertThat(sha256(request.getPlan()))
                .as("only the ring's plan is imported")
                .isEqualTo(ring.table().getLoading().getPlanSha256());
        RestoreStatus.Builder status = work.get(pod);
        if (status == null || status.getRecoveryEpoch() != ring.recoveryEpoch()) {
            status = RestoreStatus.newBuilder()
                    .setPlanSha256(sha256(request.getPlan()))
                    .setRecoveryEpoch(ring.recoveryEpoch());
        }
        work.put(pod, status.clearAssigned().addAllAssigned(request.getPartitionsList()));
        return RestorePartitionsResponse.getDefaultInstance();
    }

    /** Imports one source partition into all replicas. */
    void advance(String pod, Ring ring) {
        RestoreStatus.Builder status = work.get(pod);
        if (status == null || problem != null || status.getRecoveryEpoch() != ring.recoveryEpoch()) {
            return;
        }
        status.getAssignedList().stream()
                .filter(source -> !status.getLoadedList().contains(source))
                .findFirst()
                .ifPresent(source -> {
                    IntStream.range(0, ring.partitions())
                            .forEach(p -> content.computeIfAbsent(p, _ -> new HashSet<>())
                                    .add(source));
                    status.addLoaded(source);
                });
    }

    Optional<RestoreStatus> report(String pod) {
        return Optional.ofNullable(work.get(pod))
                .map(status -> problem == null
                        ? status.build()
                        : status.clone().setProblem(problem).build());
    }

    void nodeRestarted(String pod) {
        planning.remove(pod);
        work.remove(pod);
    }

    void partitionLost(int partition) {
        content.remove(partition);
    }

    void assertComplete(int partition) {
        assertThat(content.getOrDefault(partition, Set.of()))
                .as("source partitions in partition %d when clients are admitted", partition)
                .hasSize(SOURCE_PARTITIONS);
    }

    static String sha256(String plan) {
        return Hashing.sha256().hashString(plan, StandardCharsets.UTF_8).toString();
    }
}
