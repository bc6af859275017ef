package io.kvcluster.e2e.earlier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.kvcluster.e2e.testbed.PodAddress;
import io.kvcluster.proto.admin.AddressHint;
import io.kvcluster.proto.admin.FetchRingRequest;
import io.kvcluster.proto.admin.NodeAdminServiceGrpc;
import io.kvcluster.proto.admin.NodeStatus;
import io.kvcluster.proto.admin.PushRingRequest;
import io.kvcluster.proto.admin.PushRingResponse;
import io.kvcluster.proto.admin.WatchStatusRequest;
import io.kvcluster.proto.backup.BackupServiceGrpc;
import io.kvcluster.proto.backup.PlanRestoreRequest;
import io.kvcluster.proto.backup.PlanRestoreResponse;
import io.kvcluster.proto.backup.PlannedRestore;
import io.kvcluster.proto.backup.RestorePartitionsRequest;
import io.kvcluster.proto.ring.Defaults;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.ring.ProtocolLevel;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingCheck;
import io.kvcluster.ring.change.CopyProof;
import io.kvcluster.ring.change.DesiredRingState;
import io.kvcluster.ring.change.ForcedRecovery;
import io.kvcluster.ring.change.GroupReport;
import io.kvcluster.ring.change.MemberReports;
import io.kvcluster.ring.change.MoveLimits;
import io.kvcluster.ring.change.RingChange;
import io.kvcluster.ring.change.RingMachine;
import io.kvcluster.ring.change.StoreReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Stands in for the current operator, which is upgraded first: it builds rings and pushes them to all nodes. */
final class RingOperator {
    static final int PARTITIONS = 8;
    private static final String CLUSTER_ID = "11111111-1111-4111-8111-111111111111";

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Members members;
    private final List<RingChange.NewMember> replacements = new ArrayList<>();
    private Ring ring;

    RingOperator(Members members) {
        this.members = members;
    }

    /** Creates and pushes the initial ring, with majority quorums. */
    void firstRing() {
        push(((RingChange.Created) RingChange.first(initialRing(CLUSTER_ID))).ring());
    }

    private RingChange.InitialRing initialRing(String clusterId) {
        Defaults defaults = Defaults.newBuilder()
                .setConsistency("quorum")
                .setConflictResolution("LastWriterWins")
                .setDurability("Fsync")
                .build();
        List<RingChange.NewMember> all =
                IntStream.range(0, Members.COUNT).mapToObj(this::newMember).toList();
        return new RingChange.InitialRing(
                "upgraded", clusterId, all, Members.COUNT, 2, 2, PARTITIONS, defaults, false, commonLevel());
    }

    private ProtocolLevel commonLevel() {
        return ProtocolLevel.commonTo(
                IntStream.range(0, Members.COUNT).map(member -> status(member).getProtocolMax()));
    }

    /** Continues with the ring that the members have stored. */
    void resume() {
        status(0);
        push(((RingCheck.Valid) Ring.of(callAdmin(0, admin -> admin.fetchRing(FetchRingRequest.getDefaultInstance()))
                        .getRing()))
                .ring());
    }

    /** Ends an upgrade. */
    void raiseLevel() {
        push(((RingCheck.Valid) RingChange.next(
                        ring, table -> table.setProtocol(commonLevel().toField())))
                .ring());
    }

    /** Creates a cluster from the latest recovery point in the members' {@code KV_RESTORE_DIR}. */
    void restore() {
        status(0);
        PlanRestoreRequest request =
                PlanRestoreRequest.newBuilder().setClusterId(CLUSTER_ID).build();
        PlanRestoreResponse response = await("the plan")
                .atMost(TIMEOUT)
                .until(
                        () -> call(
                                0,
                                channel -> BackupServiceGrpc.newBlockingStub(channel)
                                        .planRestore(request)),
                        each -> each.hasPlanned() || each.hasProblem());
        assertThat(response.hasPlanned()).as("%s", response).isTrue();
        PlannedRestore plan = response.getPlanned();
        push(((RingChange.Created)
                        RingChange.firstLoading(initialRing(CLUSTER_ID.replace('1', '2')), plan.getPlanSha256()))
                .ring());
        RestorePartitionsRequest all = RestorePartitionsRequest.newBuilder()
                .setPlan(plan.getPlan())
                .addAllPartitions(
                        IntStream.range(0, plan.getPartitions()).boxed().toList())
                .build();
        call(0, channel -> BackupServiceGrpc.newBlockingStub(channel).restorePartitions(all));
        await("the restore")
                .atMost(TIMEOUT)
                .until(() -> status(0).getRestore().getLoadedCount() == plan.getPartitions());
        push(((RingCheck.Valid) RingChange.next(ring, RingTable.Builder::clearLoading)).ring());
    }

    private RingChange.NewMember newMember(int member) {
        NodeStatus status = status(member);
        return new RingChange.NewMember(
                status.getName(),
                status.getStoreId(),
                status.getIncarnation(),
                Members.hostName(member),
                "zone-" + member);
    }

    String clusterId() {
        return ring.clusterId();
    }

    long epoch() {
        return ring.epoch();
    }

    /** Excludes the stores that no running member has, as a confirmed recovery does. Later steps add the new stores in their place. */
    void forceRecovery() {
        Set<String> lost =
                ring.members().stream().map(Member::getStoreId).collect(Collectors.toCollection(HashSet::new));
        for (int member = 0; member < Members.COUNT; member++) {
            RingChange.NewMember running = newMember(member);
            if (!lost.remove(running.storeId())) {
                replacements.add(running);
            }
        }
        push(((RingCheck.Valid) ForcedRecovery.apply(ring, lost)).ring());
    }

    /**
     * Advances the ring by one step towards the replication factor, if the nodes' reports allow it.
     *
     * @return true if the ring is settled
     */
    boolean step(int replicationFactor) {
        List<StoreReport> reports = new ArrayList<>();
        for (int member = 0; member < Members.COUNT; member++) {
            reports.add(report(status(member)));
        }
        int majority = replicationFactor / 2 + 1;
        RingMachine.MachineResult next = RingMachine.next(
                ring,
                DesiredRingState.of(replicationFactor, majority, majority).joining(replacements),
                new MemberReports(reports),
                new MoveLimits(PARTITIONS, PARTITIONS));
        if (next instanceof RingMachine.Changed changed) {
            push(changed.ring());
        }
        return next instanceof RingMachine.Settled;
    }

    /** Advances the handover to shared Raft logs by one step. Returns true if it has ended. */
    boolean shareLogs() {
        List<StoreReport> reports = IntStream.range(0, Members.COUNT)
                .mapToObj(member -> report(status(member)))
                .toList();
        if (RingMachine.shareLogs(ring, new MemberReports(reports), true) instanceof RingMachine.Changed changed) {
            push(changed.ring());
        }
        return ring.logs().size() == 1;
    }

    private static StoreReport report(NodeStatus status) {
        return new StoreReport(
                status.getStoreId(),
                status.getIncarnation(),
                true,
                status.getRingEpoch(),
                status.getSuspectPartitions(),
                status.getDiskFreeBytes(),
                status.getLogBytes(),
                status.getCopiesList().stream()
                        .map(copy -> new CopyProof(
                                copy.getPartition(),
                                copy.getCopyEpoch(),
                                copy.getComplete(),
                                copy.getExchangedList(),
                                copy.getMetList()))
                        .toList(),
                status.getGroupsList().stream()
                        .map(group -> new GroupReport(group.getPartition(), group.getChangedEpoch(), group.getWaits()))
                        .toList());
    }

    private void push(Ring next) {
        PushRingRequest.Builder push = PushRingRequest.newBuilder().setRing(next.table());
        List<Integer> inRing = new ArrayList<>();
        for (int member = 0; member < Members.COUNT; member++) {
            NodeStatus status = status(member);
            if (next.member(status.getStoreId()).isPresent()) {
                inRing.add(member);
                push.addHints(AddressHint.newBuilder()
                        .setStoreId(status.getStoreId())
                        .setProtocolMax(status.getProtocolMax())
                        .setAddress(members.node(member).address().host()));
            }
        }
        for (int member : inRing) {
            PushRingResponse response = callAdmin(member, admin -> admin.pushRing(push.build()));
            assertThat(response.getVerdict()).as("%s", response).isEqualTo(PushRingResponse.Verdict.ACCEPTED);
        }
        ring = next;
    }

    NodeStatus status(int member) {
        return await("status of member " + member)
                .atMost(TIMEOUT)
                .ignoreExceptionsMatching(e -> e instanceof StatusRuntimeException)
                .until(
                        () -> callAdmin(
                                member,
                                admin -> admin.watchStatus(WatchStatusRequest.getDefaultInstance())
                                        .next()),
                        _ -> true);
    }

    private <T> T callAdmin(int member, Function<NodeAdminServiceGrpc.NodeAdminServiceBlockingStub, T> question) {
        return call(
                member,
                channel -> question.apply(
                        NodeAdminServiceGrpc.newBlockingStub(channel).withDeadlineAfter(10, TimeUnit.SECONDS)));
    }

    private <T> T call(int member, Function<ManagedChannel, T> request) {
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        members.node(member).address().host(), PodAddress.PEER_PORT)
                .usePlaintext()
                .build();
        try {
            return request.apply(channel);
        } finally {
            channel.shutdownNow();
        }
    }
}
