package io.kvcluster.operator.cluster;

import io.kvcluster.operator.link.LinkPlan;
import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.nodeadmin.NodeReport.SiblingCount;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Confirmation;
import io.kvcluster.operator.observation.HeldSettings;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.proto.ring.SiblingCheck;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.change.RingChange;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Changes a ring that keeps siblings to LastWriterWins (ADR 60). The members count the keys with siblings. When they
 * find none, writes are paused and they count again.
 *
 * <p><b>Must</b>: without a confirmation, the policy changes only after every member has counted no key under the current
 * ring, which is read-only and moves no partition.
 */
final class PolicyChange {
    private static final Duration MAX_PAUSE = Duration.ofSeconds(30);

    /** Applications that keep creating and resolving siblings must not be paused over and over. */
    private static final Duration PAUSE_INTERVAL = Duration.ofMinutes(5);

    private static final String FIELD = "spec.conflictResolution";

    private final Observation observation;
    private final Ring ring;
    private final SiblingCheck check;
    private final List<Member> members;
    private final Confirmation.Loss loss;
    private final List<Wait> waits;

    private PolicyChange(Observation observation, Ring ring, List<Wait> waits) {
        this.observation = observation;
        this.ring = ring;
        this.check = ring.table().getSiblingCheck();
        this.members =
                ring.members().stream().filter(member -> !member.getDiskGone()).toList();
        this.loss = Confirmation.Loss.ofSiblings(
                ring.table().hasSiblingCheck() ? check.getId() : RingChange.uniqueId(ring));
        this.waits = waits;
    }

    static Optional<LinkPlan.Action> decide(Observation observation, Ring ring, List<Wait> waits) {
        return new PolicyChange(observation, ring, waits).decide();
    }

    private Optional<LinkPlan.Action> decide() {
        if (!HeldSettings.discardsSiblings(observation.requestedSpec(), ring)
                || ring.link().exists()
                || ring.isLoading()) {
            return ring.table().hasSiblingCheck() ? write("stop counting siblings", this::endCheck) : Optional.empty();
        }
        if (loss.isAccepted(observation)) {
            return apply("the loss of siblings is accepted");
        }
        return ring.table().hasSiblingCheck() ? evaluateCounts() : begin();
    }

    private Optional<LinkPlan.Action> begin() {
        return !ring.level().hasSiblingChecks()
                ? unconfirmed(
                        "the cluster cannot count siblings until its upgrade has finished",
                        "restart the pods with a current release")
                : write(
                        "count the keys with siblings",
                        table -> table.getSiblingCheckBuilder().setId(loss.id()));
    }

    private Optional<LinkPlan.Action> evaluateCounts() {
        long keys = keysWithSiblings();
        Optional<Member> missing =
                members.stream().filter(member -> count(member).isEmpty()).findFirst();
        if (keys == 0 && missing.isEmpty() && ring.moving().isEmpty() && ring.isReadOnly()) {
            return apply("no key has siblings");
        }
        Instant lastPause = Instant.ofEpochMilli(check.getLastPauseMillis());
        if (check.getPausing()
                && (keys > 0
                        || hasPassed(lastPause, MAX_PAUSE)
                        || !members.stream().allMatch(observation::isServing))) {
            return write(
                    "accept writes again, and keep the conflict resolution",
                    table -> table.setReadOnly(observation.spec().readOnly())
                            .getSiblingCheckBuilder()
                            .clearPausing());
        }
        if (keys > 0) {
            return unconfirmed(
                    (keys == 1 ? "1 key has" : keys + " keys have") + " siblings",
                    "find them with kv export --live, and write each with the context of a read");
        }
        if (missing.isPresent()) {
            return checking(missing.get().getName() + " has counted its keys with siblings");
        }
        if (!ring.moving().isEmpty()) {
            return checking("the partition moves have finished");
        }
        if (!hasPassed(lastPause, PAUSE_INTERVAL)) {
            return unconfirmed(
                    "the last pause of the writes did not rule out siblings",
                    "wait for the next attempt at " + lastPause.plus(PAUSE_INTERVAL)
                            + "; or set spec.readOnly to true until the change is applied");
        }
        return write(
                "pause writes for the final count of siblings",
                table -> table.setReadOnly(true)
                        .getSiblingCheckBuilder()
                        .setPausing(true)
                        .setLastPauseMillis(observation.now().toEpochMilli()));
    }

    private Optional<SiblingCount> count(Member member) {
        return observation
                .report(member)
                .flatMap(NodeReport::siblings)
                .filter(count -> count.ringEpoch() == ring.epoch());
    }

    /** Replicas have mostly the same keys, so the highest count of each partition is used. */
    private long keysWithSiblings() {
        Map<Integer, Long> byPartition = new HashMap<>();
        members.stream()
                .flatMap(member -> count(member).stream())
                .forEach(count ->
                        count.keys().forEach((partition, keys) -> byPartition.merge(partition, keys, Math::max)));
        return byPartition.values().stream().mapToLong(Long::longValue).sum();
    }

    private boolean hasPassed(Instant since, Duration time) {
        return since.plus(time).isBefore(observation.now());
    }

    private Optional<LinkPlan.Action> apply(String reason) {
        return write("conflictResolution " + policy() + " -> LastWriterWins, because " + reason, table -> {
            endCheck(table);
            table.getDefaultsBuilder().setConflictResolution("LastWriterWins").clearResolver();
        });
    }

    private void endCheck(RingTable.Builder table) {
        table.clearSiblingCheck();
        if (check.getPausing()) {
            table.setReadOnly(observation.spec().readOnly());
        }
    }

    private Optional<LinkPlan.Action> write(String change, Consumer<RingTable.Builder> edit) {
        return Optional.of(new LinkPlan.Write(RingChange.next(ring, edit), change));
    }

    private Optional<LinkPlan.Action> checking(String condition) {
        waits.add(new Wait(
                Check.CHECKING_SIBLINGS,
                FIELD,
                "the conflict resolution stays " + policy() + " until " + condition,
                Wait.NO_ACTION + "this needs every member. If it persists, " + alternatives()));
        return Optional.empty();
    }

    private Optional<LinkPlan.Action> unconfirmed(String cause, String remedy) {
        waits.add(new Wait(
                Check.LOSS_NOT_CONFIRMED,
                FIELD,
                "the conflict resolution stays " + policy() + ", because " + cause
                        + ", and LastWriterWins would discard all but the newest version of each key",
                remedy + "; or " + alternatives()));
        return Optional.empty();
    }

    private String alternatives() {
        return "revert " + FIELD + "; or " + loss.remedy(observation);
    }

    private String policy() {
        return ring.defaults().getConflictResolution();
    }
}
