package io.kvcluster.e2e.earlier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.kvcluster.e2e.testbed.PodAddress;
import io.kvcluster.proto.admin.AddressHint;
import io.kvcluster.proto.admin.NodeAdminServiceGrpc;
import io.kvcluster.proto.admin.NodeStatus;
import io.kvcluster.proto.admin.PushRingRequest;
import io.kvcluster.proto.admin.PushRingResponse;
import io.kvcluster.proto.admin.WatchStatusRequest;
import io.kvcluster.proto.ring.Defaults;
import io.kvcluster.proto.ring.Member;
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
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Stands in for the current operator, which is upgraded first: it builds rings and pushes them to all nodes. */
final class RingOperator {
    static final int PARTITIONS = 8;

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Members members;
    private final List<RingChange.NewMember> replacements = new ArrayList<>();
    private Ring ring;

    RingOperator(Members members) {
        this.members = members;
    }

    /** Creates and pushes the initial ring, with majority quorums. */
    void firstRing(String conflictResolution, int replicationFactor) {
        List<RingChange.NewMember> all = new ArrayList<>();
        for (int member = 0; member < Members.COUNT; member++) {
            all.add(newMember(member));
        }
        Defaults defaults = Defaults.newBuilder()
                .setConsistency("quorum")
                .setConflictResolution(conflictResolution)
                .setDurability("Fsync")
                .build();
        int majority = replicationFactor / 2 + 1;
        RingChange.Result made = RingChange.first(new RingChange.InitialRing(
                "upgraded",
                "11111111-1111-4111-8111-111111111111",
                all,
                replicationFactor,
                majority,
                majority,
                PARTITIONS,
                defaults));
        push(((RingChange.Created) made).ring());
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
                Optional.of(status.getGroupsList().stream()
                        .map(group -> new GroupReport(group.getPartition(), group.getChangedEpoch(), group.getWaits()))
                        .toList()));
    }

    /** Pushes the ring again, with the protocol versions that the members report now. */
    void pushAgain() {
        push(ring);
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
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        members.node(member).address().host(), PodAddress.PEER_PORT)
                .usePlaintext()
                .build();
        try {
            return question.apply(
                    NodeAdminServiceGrpc.newBlockingStub(channel).withDeadlineAfter(10, TimeUnit.SECONDS));
        } finally {
            channel.shutdownNow();
        }
    }
}
