package io.kvcluster.operator.moves;

import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.operator.volumes.Pvcs;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.change.DesiredRingState;
import io.kvcluster.ring.change.DrainProof;
import io.kvcluster.ring.change.MemberReports;
import io.kvcluster.ring.change.MoveLimits;
import io.kvcluster.ring.change.RingMachine;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Computes the next ring of a change to members, replication factor or quorums by running {@link RingMachine} on the
 * stores' reports (ADR 19). All progress is stored in the ring.
 *
 * <p>Removing a member is always the last step, so its drain report refers to a ring in which all moves are complete.
 * The report is first recorded on the member's PVC ({@link DrainMark}) so that it survives a pod or operator crash.
 */
public final class RingMoves {
    private static final int MAX_LISTED_STEPS = 3;

    /**
     * @param next the ring to write now, if any
     * @param marks PVCs that must be labelled as drained before their members can be removed
     */
    public record Decision(Optional<Next> next, List<DrainMark> marks, List<Wait> waits, MoveProgress progress) {
        public Decision {
            marks = List.copyOf(marks);
            waits = List.copyOf(waits);
        }
    }

    /**
     * A ring to write.
     *
     * @param change human-readable summary
     * @param routine whether it only advances partition moves
     */
    public record Next(Ring ring, String change, boolean routine) {}

    /** A PVC to label with the ID of its drained store. */
    public record DrainMark(String claim, String uid, String storeId) {}

    private final Observation observation;
    private final Ring ring;
    private final List<Wait> waits = new ArrayList<>();
    private final List<DrainMark> marks = new ArrayList<>();

    private RingMoves(Observation observation, Ring ring) {
        this.observation = observation;
        this.ring = ring;
    }

    public static Decision decide(Observation observation, Ring ring) {
        return new RingMoves(observation, ring).decide();
    }

    private Decision decide() {
        boolean matchesSpec = DesiredMembers.isFulfilled(observation, ring);
        waits.addAll(DownMembers.blockedReplacements(observation, ring));
        Optional<Wait> twins = StoreReports.duplicateStores(observation);
        if (matchesSpec && !isOperationInProgress()) {
            return new Decision(
                    twins.isEmpty() ? shareLogs() : Optional.empty(), List.of(), waits, new MoveProgress.Complete());
        }
        if (twins.isPresent()) {
            return new Decision(Optional.empty(), List.of(), twins.stream().toList(), new MoveProgress.Unknown());
        }
        MemberReports reports = StoreReports.of(observation);
        DesiredMembers desired = DesiredMembers.of(observation, ring, reports);
        waits.addAll(desired.waits());
        RingMachine.MachineResult made = desired.requiresNoChange(ring, observation.spec()) && !isOperationInProgress()
                ? new RingMachine.Settled()
                : runMachine(desired, reports);
        Optional<Next> next = next(made);
        MoveProgress progress = matchesSpec && made instanceof RingMachine.Settled
                ? new MoveProgress.Complete()
                : RemainingMoves.calculate(
                        observation, ring, desired.wanted(), reports, next.isPresent() ? "" : waitingFor(made));
        return new Decision(next, marks, waits, progress);
    }

    /** The cluster serves throughout, and no other change depends on this, so it is not an operation. */
    private Optional<Next> shareLogs() {
        List<NodeReport.PartitionHealth> all = ring.members().stream()
                .flatMap(member -> observation.report(member).flatMap(NodeReport::health).stream())
                .toList();
        // Must: a shared log waits for all its predecessors, so one that is stuck would stop the other partitions.
        boolean working = all.stream()
                .allMatch(health -> !health.catchingUp()
                        && health.leaderless().isEmpty()
                        && health.incomplete().isEmpty()
                        && health.stalled().isEmpty());
        return next(RingMachine.shareLogs(
                ring,
                StoreReports.of(observation),
                working && all.stream().anyMatch(NodeReport.PartitionHealth::usesRaft)));
    }

    /**
     * An operation continues until the placement is balanced, even if the spec was reverted partway. A settled cluster
     * is never rebalanced merely because the placement algorithm would now choose differently.
     */
    private boolean isOperationInProgress() {
        KvClusterStatus status = observation.cluster().getStatus();
        return status != null && status.operation() != null;
    }

    /** Tries the steps that keep leaving members in the ring first, and only then their removal. */
    private RingMachine.MachineResult runMachine(DesiredMembers desired, MemberReports reports) {
        DesiredRingState wanted = desired.wanted();
        RingMachine.MachineResult made = RingMachine.next(ring, wanted, reports, MoveLimits.defaults());
        return made instanceof RingMachine.Waiting
                ? RingMachine.next(ring, wanted.withDrainProofs(proofs(wanted)), reports, MoveLimits.defaults())
                : made;
    }

    /** Returns the drain reports of leaving members. A complete drain is withheld until it is recorded on the PVC. */
    private List<DrainProof> proofs(DesiredRingState wanted) {
        List<DrainProof> proofs = new ArrayList<>();
        for (Member member : ring.members()) {
            Optional<DrainProof> proof = observation
                    .report(member)
                    .flatMap(nodeReport -> nodeReport.moves().drain())
                    .filter(_ -> member.getState() == MemberState.LEAVING
                            && wanted.leave().contains(member.getStoreId()));
            if (proof.isEmpty()) {
                continue;
            }
            if (proof.get().rejectionReason(ring, member).isPresent()
                    || Pvcs.isDrained(observation, member.getName(), member.getStoreId())) {
                proofs.add(proof.get());
            } else {
                mark(observation, member.getName(), member.getStoreId()).ifPresent(marks::add);
            }
        }
        return proofs;
    }

    static Optional<DrainMark> mark(Observation observation, String pod, String storeId) {
        return Pvcs.ofPod(observation, pod)
                .map(claim ->
                        new DrainMark(Names.claim(pod), claim.getMetadata().getUid(), storeId));
    }

    private Optional<Next> next(RingMachine.MachineResult made) {
        return switch (made) {
            case RingMachine.Settled() -> Optional.empty();
            case RingMachine.Waiting(List<RingMachine.Wait> why) -> {
                addWaits(why);
                yield Optional.empty();
            }
            case RingMachine.Refused(List<String> problems) -> {
                waits.add(new Wait(
                        Check.NO_NEXT_RING,
                        cluster(),
                        "cannot build a valid ring from the members and the spec: " + String.join("; ", problems),
                        "correct the spec"));
                yield Optional.empty();
            }
            case RingMachine.Changed changed -> {
                addWaits(changed.waits());
                yield Optional.of(new Next(changed.ring(), shortened(changed.steps()), changed.sameMembers()));
            }
        };
    }

    /**
     * Adds waits for members and for the placement. Waits of partitions, and of members that are still draining, appear
     * in the progress instead.
     */
    private void addWaits(List<RingMachine.Wait> why) {
        for (RingMachine.Wait wait : why) {
            switch (wait) {
                case RingMachine.PartitionWait _ -> {}
                case RingMachine.PlacementWait(String reason) ->
                    waits.add(new Wait(Check.NO_PLACEMENT, cluster(), reason, placementRemedy()));
                case RingMachine.MemberWait(String member, String reason) -> {
                    if (!isStillDraining(member)) {
                        waits.add(memberWait(member, reason));
                    }
                }
            }
        }
    }

    /** A valid spec has enough replicas for its replication factor, so a placement lacks only members that have yet to join. */
    private String placementRemedy() {
        boolean replacing = !ReplacedStores.hasNoReplacement(observation, ring) || ReplacedStores.isRebuilding(ring);
        return "wait for the " + (replacing ? "replacement" : "new")
                + " pods to join with empty volumes; if they do not, see the other entries of status.blockedBy";
    }

    private Wait memberWait(String pod, String why) {
        boolean reachable = observation.pod(pod).flatMap(PodView::report).isPresent();
        return new Wait(
                Check.MEMBER_HELD,
                "Pod/" + pod,
                pod + " " + why + (reachable ? "" : "; " + pod + " is unreachable"),
                hasOutdatedDrainProof(pod)
                        ? Wait.NO_ACTION + "the member reports again after it has adopted the current ring"
                        : "restore the missing members, or revert the spec to cancel the change; "
                                + RecoveryRequest.hint(observation));
    }

    /** Returns whether the pod is leaving, and its drain proof predates the last partition move. */
    private boolean hasOutdatedDrainProof(String pod) {
        return ring.members().stream()
                .filter(member -> member.getName().equals(pod) && member.getState() == MemberState.LEAVING)
                .anyMatch(member -> observation
                        .report(member)
                        .flatMap(report -> report.moves().drain())
                        .filter(proof -> proof.isOutdated(ring, member))
                        .isPresent());
    }

    private boolean isStillDraining(String pod) {
        return ring.members().stream()
                .anyMatch(member -> member.getName().equals(pod)
                        && member.getState() == MemberState.LEAVING
                        && !ring.partitionsOf(member.getStoreId()).isEmpty());
    }

    /** Returns the condition that blocks a running move or, failing that, the first pending one. */
    private String waitingFor(RingMachine.MachineResult made) {
        if (!(made instanceof RingMachine.Waiting(List<RingMachine.Wait> why))) {
            return firstOf(waits);
        }
        return why.stream()
                .min(Comparator.comparing(wait -> !concernsRunningMove(wait)))
                .map(wait -> wait.subject() + ": " + wait.reason())
                .orElse("");
    }

    private boolean concernsRunningMove(RingMachine.Wait wait) {
        return wait instanceof RingMachine.PartitionWait about
                && (ring.moves(about.partition()) || ring.isHandedOver(about.partition()));
    }

    private static String firstOf(List<Wait> waits) {
        return waits.stream().findFirst().map(Wait::message).orElse("");
    }

    /** Returns the PVCs that are labelled as drained although their member is not leaving. */
    public static List<DrainMark> staleMarks(Observation observation, Ring ring) {
        return ring.members().stream()
                .filter(member -> member.getState() != MemberState.LEAVING)
                .flatMap(member -> Pvcs.ofPod(observation, member.getName()).stream())
                .flatMap(claim -> Pvcs.drained(claim).stream()
                        .map(store -> new DrainMark(
                                claim.getMetadata().getName(),
                                claim.getMetadata().getUid(),
                                store)))
                .distinct()
                .toList();
    }

    private String cluster() {
        return "KvCluster/" + observation.key().name();
    }

    private static String shortened(List<String> steps) {
        return steps.size() <= MAX_LISTED_STEPS
                ? String.join(", ", steps)
                : String.join(", ", steps.subList(0, MAX_LISTED_STEPS)) + " and " + (steps.size() - MAX_LISTED_STEPS)
                        + " more";
    }
}
