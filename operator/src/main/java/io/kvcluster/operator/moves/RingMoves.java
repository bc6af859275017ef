package io.kvcluster.operator.moves;

import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.operator.volumes.Claims;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.change.DrainProof;
import io.kvcluster.ring.change.Pace;
import io.kvcluster.ring.change.Reports;
import io.kvcluster.ring.change.RingMachine;
import io.kvcluster.ring.change.Wanted;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Makes the next ring for other members, copies or quorums with {@link RingMachine}, from the reports of the stores (ADR 19). All
 * progress is in the ring.
 *
 * <p>A member leaves the ring last of all, when nothing else is left to do: its report that it holds nothing is then about the ring
 * in which every partition has arrived. Before that, the report is written on the member's claim ({@link Mark}), so that it
 * outlives a crash of pod or operator.
 */
public final class RingMoves {
    private static final int SENTENCES = 3;

    /**
     * The result.
     *
     * @param next the next ring, if there is one to write now
     * @param marks claims to be marked before the ring that waits for them can be made
     */
    public record Decision(Optional<Next> next, List<Mark> marks, List<Wait> waits, MoveProgress progress) {
        public Decision {
            marks = List.copyOf(marks);
            waits = List.copyOf(waits);
        }
    }

    /**
     * A ring to be written.
     *
     * @param change a sentence for people
     * @param routine it only moves partitions, one step of many
     */
    public record Next(Ring ring, String change, boolean routine) {}

    /** A claim that is to carry the id of its drained store. */
    public record Mark(String claim, String uid, String storeId) {}

    private final Observation world;
    private final Ring ring;
    private final List<Wait> waits = new ArrayList<>();
    private final List<Mark> marks = new ArrayList<>();

    private RingMoves(Observation world, Ring ring) {
        this.world = world;
        this.ring = ring;
    }

    public static Decision decide(Observation world, Ring ring) {
        return new RingMoves(world, ring).decide();
    }

    private Decision decide() {
        boolean asAsked = DesiredMembers.isFulfilled(world, ring);
        waits.addAll(DownMembers.nowhere(world, ring));
        if (asAsked && !isUnderWay()) {
            return new Decision(Optional.empty(), List.of(), waits, new MoveProgress.Arrived());
        }
        Optional<Wait> twins = StoreReports.twins(world);
        if (twins.isPresent()) {
            return new Decision(Optional.empty(), List.of(), twins.stream().toList(), new MoveProgress.Unknown());
        }
        Reports reports = StoreReports.of(world);
        DesiredMembers desired = DesiredMembers.of(world, ring, reports);
        waits.addAll(desired.waits());
        RingMachine.Next made = desired.asksNothingOf(ring, world.spec()) && !isUnderWay()
                ? new RingMachine.Settled()
                : made(desired, reports);
        Optional<Next> next = next(made);
        MoveProgress progress = asAsked && made instanceof RingMachine.Settled
                ? new MoveProgress.Arrived()
                : RemainingMoves.left(world, ring, desired.wanted(), reports, next.isPresent() ? "" : waitingFor(made));
        return new Decision(next, marks, waits, progress);
    }

    /**
     * An operation goes on until the placement has nothing left to do, also when its cause was taken back half-way. A settled
     * cluster stays as it is, whatever placement would make of it today.
     */
    private boolean isUnderWay() {
        KvClusterStatus status = world.cluster().getStatus();
        return status != null && status.operation() != null;
    }

    /** First the steps that are possible while the leaving members are still in the ring, then those without them. */
    private RingMachine.Next made(DesiredMembers desired, Reports reports) {
        Wanted wanted = desired.wanted();
        RingMachine.Next made = RingMachine.next(ring, wanted, reports, Pace.defaults());
        return made instanceof RingMachine.Waiting
                ? RingMachine.next(ring, wanted.drained(proofs(wanted)), reports, Pace.defaults())
                : made;
    }

    /**
     * Drain reports of the stores that leave, from the pods that run them now. A report that is not on the claim yet is written
     * there first.
     */
    private List<DrainProof> proofs(Wanted wanted) {
        List<DrainProof> proofs = new ArrayList<>();
        for (Member member : ring.members()) {
            Optional<DrainProof> proof = world.report(member)
                    .flatMap(told -> told.moves().drain())
                    .filter(_ -> member.getState() == MemberState.LEAVING
                            && wanted.leave().contains(member.getStoreId()));
            if (proof.isEmpty()) {
                continue;
            }
            if (proof.get().obstacle(ring, member).isPresent()
                    || Claims.isDrained(world, member.getName(), member.getStoreId())) {
                proofs.add(proof.get());
            } else {
                mark(world, member.getName(), member.getStoreId()).ifPresent(marks::add);
            }
        }
        return proofs;
    }

    static Optional<Mark> mark(Observation world, String pod, String storeId) {
        return Claims.ofPod(world, pod)
                .map(claim -> new Mark(Names.claim(pod), claim.getMetadata().getUid(), storeId));
    }

    private Optional<Next> next(RingMachine.Next made) {
        return switch (made) {
            case RingMachine.Settled() -> Optional.empty();
            case RingMachine.Waiting(List<RingMachine.Wait> why) -> {
                tell(why);
                yield Optional.empty();
            }
            case RingMachine.Refused(List<String> problems) -> {
                waits.add(new Wait(
                        Check.NO_NEXT_RING,
                        cluster(),
                        "the members and the spec make no ring: " + String.join("; ", problems),
                        "correct the spec"));
                yield Optional.empty();
            }
            case RingMachine.Changed changed -> {
                tell(changed.waits());
                yield ifFollowed(changed);
            }
        };
    }

    private Optional<Next> ifFollowed(RingMachine.Changed changed) {
        Optional<Wait> deaf = moves(changed.ring()) || somebodyJoins(changed.ring())
                ? somebodyDoesNotFollow(changed.ring())
                : Optional.empty();
        if (deaf.isPresent()) {
            waits.add(deaf.get());
            return Optional.empty();
        }
        return Optional.of(new Next(changed.ring(), shortened(changed.steps()), changed.sameMembers()));
    }

    /**
     * A member that does not know moves would write to old replicas alone. So no move begins before each member is known to
     * follow moves, silent members included, and none goes on when a serving member does not say so. Members that are given up are
     * not asked, nor are stores that went with their claim: they never write again.
     */
    private Optional<Wait> somebodyDoesNotFollow(Ring next) {
        boolean begun = moves(ring);
        return ring.members().stream()
                .filter(member -> next.member(member.getStoreId())
                        .filter(then -> then.getState() != MemberState.REPLACED)
                        .isPresent())
                .filter(member -> !ReplacedStores.isReplaceable(world, member))
                .filter(member -> !(begun && isSilent(member)) && !MoveSupport.isKnown(world, ring, member))
                .findFirst()
                .map(member -> doesNotFollow(member.getName()));
    }

    /** Partitions move to a new member next. */
    private boolean somebodyJoins(Ring next) {
        return next.members().stream()
                .anyMatch(member -> ring.member(member.getStoreId()).isEmpty());
    }

    private boolean isSilent(Member member) {
        return world.report(member).filter(NodeReport::isServing).isEmpty();
    }

    static Wait doesNotFollow(String pod) {
        return new Wait(
                Check.MOVES_NOT_FOLLOWED,
                "Pod/" + pod,
                pod
                        + " has not said that it follows moves of partitions: it was not heard yet, or runs a version that does not know"
                        + " them",
                "the pod serves, with a version that moves partitions");
    }

    /**
     * Reports obstacles of single members and of the placement. The progress reports those of partitions, and of members that still
     * give partitions away.
     */
    private void tell(List<RingMachine.Wait> why) {
        for (RingMachine.Wait wait : why) {
            switch (wait) {
                case RingMachine.PartitionWait _ -> {}
                case RingMachine.PlacementWait(String reason) ->
                    waits.add(new Wait(Check.NO_PLACEMENT, cluster(), reason, placementRemedy()));
                case RingMachine.MemberWait(String member, String reason) -> {
                    if (!stillGives(member)) {
                        waits.add(held(member, reason));
                    }
                }
            }
        }
    }

    private String placementRemedy() {
        return ReplacedStores.isRebuilding(ring)
                ? "start the replacement pods on empty volumes, raise spec.replicas, or lower spec.replicationFactor"
                : "correct the spec";
    }

    private Wait held(String pod, String why) {
        boolean heard = world.pod(pod).flatMap(PodView::report).isPresent();
        return new Wait(
                Check.MEMBER_HELD,
                "Pod/" + pod,
                pod + " " + why + (heard ? "" : "; " + pod + " is not heard"),
                "restore the missing members, or revert the spec to cancel the change; " + RecoveryRequest.hint(world));
    }

    private boolean stillGives(String pod) {
        return ring.members().stream()
                .anyMatch(member -> member.getName().equals(pod)
                        && member.getState() == MemberState.LEAVING
                        && !ring.partitionsOf(member.getStoreId()).isEmpty());
    }

    /** The obstacle of a move under way; else that of the first move to begin. */
    private String waitingFor(RingMachine.Next made) {
        if (!(made instanceof RingMachine.Waiting(List<RingMachine.Wait> why))) {
            return firstOf(waits);
        }
        return why.stream()
                .min(Comparator.comparing(wait -> !isOfMove(wait)))
                .map(wait -> wait.about() + ": " + wait.why())
                .orElse("");
    }

    private boolean isOfMove(RingMachine.Wait wait) {
        return wait instanceof RingMachine.PartitionWait about && ring.moves(about.partition());
    }

    private static String firstOf(List<Wait> waits) {
        return waits.stream().findFirst().map(Wait::why).orElse("");
    }

    /** Claims whose mark is out of date: their store is a member again, or is to stay one. */
    public static List<Mark> staleMarks(Observation world, Ring ring) {
        return ring.members().stream()
                .filter(member -> member.getState() != MemberState.LEAVING)
                .flatMap(member -> Claims.ofPod(world, member.getName()).stream())
                .flatMap(claim -> Claims.drained(claim).stream()
                        .map(store -> new Mark(
                                claim.getMetadata().getName(),
                                claim.getMetadata().getUid(),
                                store)))
                .distinct()
                .toList();
    }

    private String cluster() {
        return "KvCluster/" + world.key().name();
    }

    private static boolean moves(Ring ring) {
        return !ring.moving().isEmpty();
    }

    private static String shortened(List<String> steps) {
        return steps.size() <= SENTENCES
                ? String.join(", ", steps)
                : String.join(", ", steps.subList(0, SENTENCES)) + " and " + (steps.size() - SENTENCES) + " more";
    }
}
