package io.kvcluster.operator.cluster;

import io.kvcluster.crd.Durability;
import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.operator.link.LinkPlan;
import io.kvcluster.operator.moves.MoveProgress;
import io.kvcluster.operator.moves.RecoveryRequest;
import io.kvcluster.operator.moves.RingMoves;
import io.kvcluster.operator.nodeadmin.WatchState;
import io.kvcluster.operator.observation.Archives;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.ReplicationDelays;
import io.kvcluster.operator.status.StatusCalculator;
import io.kvcluster.proto.ring.Defaults;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.Mode;
import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.ring.ProtocolLevel;
import io.kvcluster.ring.QuorumNeeds;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingCheck;
import io.kvcluster.ring.change.RingChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Plans the next ring. It is written only when every reachable member has the current ring and a majority of the
 * members has confirmed it.
 *
 * <p>Changes to the link and the read-only flag come first ({@link LinkPlan}, {@link PolicyChange}). They need only the
 * majority, so that no single member can delay a promotion, or the end of a pause.
 *
 * <p>Changes to the protocol level ({@link Upgrades}) and to defaults come next. They affect no partition, so requests from the previous epoch stay valid and no
 * pod restarts (ADR 11). Changes to members, replication factor and quorums follow ({@link RingMoves}).
 */
final class NextRing {
    private NextRing() {}

    /** @param distributed whether every reachable member has the current ring */
    static MoveProgress plan(
            Observation observation, Ring ring, boolean distributed, List<Step> steps, List<Wait> waits) {
        RingMoves.staleMarks(observation, ring)
                .forEach(mark -> steps.add(new Step.UnmarkDrained(mark.claim(), mark.uid())));
        RingMoves.Decision moves = RingMoves.decide(observation, ring);
        waits.addAll(moves.waits());
        Optional<LinkPlan.Action> policy = PolicyChange.decide(observation, ring, waits);
        Optional<Step> link = LinkPlan.decide(observation, ring, waits)
                .or(() -> policy)
                .flatMap(action -> step(observation, action, waits));
        Optional<Step.AdvanceRing> next = Archives.isRestoring(ring)
                ? nextWhileLoading(observation, ring, moves, steps, waits)
                : next(observation, ring, moves, waits);
        switch (RecoveryRequest.decide(
                observation, ring, () -> StatusCalculator.requiresRecovery(observation, ring), waits)) {
            case RecoveryRequest.Apply(Ring recovered, String summary) ->
                steps.add(new Step.ForcedRecovery(recovered, summary));
            case RecoveryRequest.Refuse(String confirmation, String annotation) ->
                steps.add(new Step.RefuseRecovery(confirmation, annotation));
            case RecoveryRequest.None() -> {
                // The other change may mark lost disks, and so make a majority possible again.
                if (link.isPresent() && waitForMajority(observation, ring, ring).isEmpty()) {
                    steps.add(link.get());
                } else if (distributed && next.isPresent()) {
                    waitForMajority(observation, ring, next.get().next())
                            .ifPresentOrElse(waits::add, () -> steps.add(next.get()));
                } else if (distributed && link.isPresent()) {
                    waitForMajority(observation, ring, ring).ifPresent(waits::add);
                }
            }
        }
        moves.marks().forEach(mark -> steps.add(new Step.MarkDrained(mark.claim(), mark.uid(), mark.storeId())));
        return moves.progress();
    }

    private static Optional<? extends Step> step(Observation observation, LinkPlan.Action action, List<Wait> waits) {
        return switch (action) {
            case LinkPlan.Write(RingCheck next, String change) -> advance(observation, next, change, waits);
            case LinkPlan.Withdraw(Ring next, String refusal) -> Optional.of(new Step.WithdrawLink(next, refusal));
            case LinkPlan.RefuseUnlink(String confirmation, String annotation) ->
                Optional.of(new Step.RefuseUnlink(confirmation, annotation));
        };
    }

    private static Optional<Step.AdvanceRing> next(
            Observation observation, Ring ring, RingMoves.Decision moves, List<Wait> waits) {
        Optional<ProtocolLevel> raised = new Upgrades(observation).raisedLevel(ring);
        if (raised.isPresent()) {
            return advance(
                    observation,
                    RingChange.next(
                            ring, table -> table.setProtocol(raised.get().toField())),
                    "the upgrade has finished: peer protocol " + ring.level().version() + " -> "
                            + raised.get().version(),
                    waits);
        }
        Defaults wanted = defaults(observation.spec(), ring);
        // Single-leader mode does not support siblings, so leave that mode before changing conflict resolution.
        boolean later = ring.table().getMode() == Mode.SINGLE_LEADER
                && !wanted.getConflictResolution().equals(ring.defaults().getConflictResolution());
        return later || wanted.equals(ring.defaults())
                ? move(moves)
                : advance(
                        observation,
                        RingChange.next(ring, table -> table.setDefaults(wanted)),
                        difference(ring.defaults(), wanted),
                        waits);
    }

    /** <b>Must</b>: the defaults stay unchanged during a restore, because its records are merged under the source's conflict policy. */
    private static Optional<Step.AdvanceRing> nextWhileLoading(
            Observation observation, Ring ring, RingMoves.Decision moves, List<Step> steps, List<Wait> waits) {
        return RestorePlanner.load(observation, ring, steps, waits)
                ? advance(
                        observation,
                        RingChange.next(ring, RingTable.Builder::clearLoading),
                        "the restore is complete",
                        waits)
                : move(moves);
    }

    private static Optional<Step.AdvanceRing> move(RingMoves.Decision moves) {
        return moves.next().map(next -> new Step.AdvanceRing(next.ring(), next.change(), next.routine()));
    }

    private static Defaults defaults(KvClusterSpec spec, Ring ring) {
        Defaults.Builder wanted = defaults(spec).toBuilder();
        if (ring.table().getMode() == Mode.SINGLE_LEADER) {
            ReplicationDelays.of(spec).map(ReplicationDelays::toProto).ifPresent(wanted::setReplicationDelay);
        }
        return wanted.build();
    }

    private static Optional<Step.AdvanceRing> advance(
            Observation observation, RingCheck candidate, String change, List<Wait> waits) {
        return switch (candidate) {
            case RingCheck.Valid(Ring next) -> Optional.of(new Step.AdvanceRing(next, change, false));
            case RingCheck.Invalid invalid -> {
                waits.add(new Wait(
                        Check.NO_NEXT_RING,
                        "KvCluster/" + observation.key().name(),
                        "cannot build a valid ring from the spec: " + invalid.message(),
                        "correct the spec"));
                yield Optional.empty();
            }
        };
    }

    /**
     * Returns a wait unless a majority uses the current ring. Members whose disk is lost in either ring can never
     * report and are not counted.
     */
    private static Optional<Wait> waitForMajority(Observation observation, Ring ring, Ring next) {
        List<Member> voters = ring.members().stream()
                .filter(member ->
                        !next.member(member.getStoreId()).orElse(member).getDiskGone())
                .toList();
        long confirmed = voters.stream()
                .filter(member -> usesRing(observation, ring, member))
                .count();
        return voters.isEmpty() || confirmed >= QuorumNeeds.majority(voters.size())
                ? Optional.empty()
                : Optional.of(new Wait(
                        Check.WAITING_FOR_MAJORITY,
                        "KvCluster/" + observation.key().name(),
                        confirmed + " of the " + voters.size() + " members have confirmed ring epoch " + ring.epoch()
                                + "; the next ring requires a majority",
                        "restore a majority of the members; " + RecoveryRequest.hint(observation)));
    }

    private static boolean usesRing(Observation observation, Ring ring, Member member) {
        boolean reported = observation
                .report(member)
                .filter(report ->
                        report.ringEpoch() == ring.epoch() && report.ringHash().equals(ring.hash()))
                .isPresent();
        return reported
                || observation
                        .report(member)
                        .flatMap(_ -> observation.pod(member.getName()))
                        .flatMap(PodView::state)
                        .flatMap(WatchState::acknowledged)
                        .filter(known -> known.ring().hash().equals(ring.hash()))
                        .isPresent();
    }

    private static String difference(Defaults before, Defaults after) {
        List<String> changes = new ArrayList<>();
        compare("defaultConsistency", before.getConsistency(), after.getConsistency(), changes);
        compare("conflictResolution", resolution(before), resolution(after), changes);
        compare("durability", durability(before), durability(after), changes);
        compare("replicationDelay", delay(before), delay(after), changes);
        return String.join(", ", changes);
    }

    private static void compare(String field, String before, String after, List<String> changes) {
        if (!before.equals(after)) {
            changes.add(field + " " + before + " -> " + after);
        }
    }

    private static String delay(Defaults defaults) {
        return defaults.hasReplicationDelay()
                ? defaults.getReplicationDelay().getMinMillis() + ".."
                        + defaults.getReplicationDelay().getMaxMillis() + " ms"
                : "none";
    }

    private static String resolution(Defaults defaults) {
        return defaults.getConflictResolution()
                + (defaults.getResolver().isEmpty() ? "" : " " + defaults.getResolver());
    }

    private static String durability(Defaults defaults) {
        int millis = defaults.getFsyncIntervalMillis();
        return millis == 0 ? defaults.getDurability() : defaults.getDurability() + " " + millis + " ms";
    }

    static Defaults defaults(KvClusterSpec spec) {
        Defaults.Builder defaults = Defaults.newBuilder()
                .setConsistency(spec.defaultLevel().name().toLowerCase(Locale.ROOT))
                .setConflictResolution(
                        switch (spec.conflictResolution()) {
                            case LAST_WRITER_WINS -> "LastWriterWins";
                            case SIBLINGS -> "Siblings";
                            case CUSTOM -> "Custom";
                        })
                .setDurability(spec.durability() == Durability.FSYNC ? "Fsync" : "Periodic");
        if (spec.fsyncIntervalMillis() != null) {
            defaults.setFsyncIntervalMillis(spec.fsyncIntervalMillis());
        }
        if (spec.resolver() != null) {
            defaults.setResolver(spec.resolver());
        }
        return defaults.build();
    }
}
