package io.kvcluster.operator.moves;

import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Confirmation;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.proto.link.LinkStatus;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingCheck;
import io.kvcluster.ring.RingLink;
import io.kvcluster.ring.change.ForcedRecovery;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Offers a forced recovery in the status when one is needed, and evaluates the annotation that confirms it (ADR 29).
 *
 * <p>A confirmation that does not match the cluster's state is overwritten with the reason. Otherwise it could match
 * after a later failure and start a recovery that no administrator has reviewed.
 */
public final class RecoveryRequest {
    private static final String REFUSED = "refused: ";
    private static final int SHOWN_CHARACTERS = 80;

    /** The operator's next action. */
    public sealed interface Decision {}

    /** There is no new confirmation, or it cannot be applied yet. */
    public record None() implements Decision {}

    /** @param summary the survivors, the excluded members and the affected partitions */
    public record Apply(Ring next, String summary) implements Decision {}

    /** @param annotation the value that replaces the confirmation */
    public record Refuse(String confirmation, String annotation) implements Decision {}

    private final Observation observation;
    private final Ring ring;
    private final Losses losses;
    private final boolean needed;
    private final List<Wait> waits;

    private RecoveryRequest(Observation observation, Ring ring, BooleanSupplier required, List<Wait> waits) {
        this.observation = observation;
        this.ring = ring;
        this.losses = Losses.of(observation, ring);
        this.needed = losses.needRecovery(observation, ring, required);
        this.waits = waits;
    }

    /** @param required whether the Available condition reports RecoveryRequired */
    public static Decision decide(Observation observation, Ring ring, BooleanSupplier required, List<Wait> waits) {
        RecoveryRequest request = new RecoveryRequest(observation, ring, required, waits);
        Map<String, String> annotations = observation.cluster().getMetadata().getAnnotations();
        String value = annotations == null ? null : annotations.get(Labels.FORCE_RECOVERY);
        Decision decision = value == null ? new None() : request.evaluate(value);
        if (decision instanceof None) {
            decision = request.recordRollback();
        }
        if (!(decision instanceof Apply)) {
            request.offer();
        }
        return decision;
    }

    /** Returns a remedy suffix for waits that never end after a permanent loss. */
    public static String hint(Observation observation) {
        return "if a majority of the members or of a partition's replicas is permanently lost: "
                + otherCopies(observation) + command(observation);
    }

    static String command(Observation observation) {
        return "kubectl kv recover " + observation.key().name() + " -n "
                + observation.key().namespace();
    }

    /** Names the options that can lose less than a forced recovery, for a remedy that continues with that recovery. */
    public static String otherCopies(Observation observation) {
        Optional<RingLink> link = observation.ring().map(Ring::link).filter(RingLink::isBound);
        if (link.filter(RingLink::isSecondary).isPresent()) {
            return "";
        }
        String failover = link.isPresent()
                ? "fail over to the secondary with kv promote, if its preview shows a small lag; or "
                : "";
        String restore = observation.spec().backup() != null
                ? "restore the latest backup into a new cluster with kv restore "
                        + observation.key().name() + " --name NEW; or "
                : "";
        boolean stale = link.filter(known -> known.isDiverged() || known.table().getPaused())
                        .isPresent()
                || observation.linkReports().values().stream()
                        .anyMatch(report -> report.getConnection() == LinkStatus.Connection.PAUSED
                                || report.getRemoteDataLost()
                                || report.getRemoteLoading());
        return stale ? restore + failover : failover + restore;
    }

    /** The loss has already happened, so this needs no confirmation. A single store that its peers refuse is replaced instead. */
    private Decision recordRollback() {
        List<Member> caughtUp =
                losses.survivors().stream().filter(observation::isCaughtUp).toList();
        List<Member> rolledBack = caughtUp.stream()
                .filter(member -> observation
                        .report(member)
                        .filter(report -> report.isRolledBackAt(ring.epoch()))
                        .isPresent())
                .toList();
        if (rolledBack.isEmpty()
                || needed
                || 2 * caughtUp.size() <= ring.members().size()) {
            return new None();
        }
        return ForcedRecovery.apply(ring, Set.of()) instanceof RingCheck.Valid(Ring next)
                ? new Apply(next, "These members have volumes that were rolled back: " + RecoveryText.names(rolledBack))
                : new None();
    }

    private void offer() {
        if (!losses.undecided().isEmpty() || !needed) {
            return;
        }
        String annotation = Labels.FORCE_RECOVERY + "="
                + Confirmation.Recovery.of(ring.epoch(), losses.lost()).text();
        waits.add(new Wait(
                Check.RECOVERY_AVAILABLE,
                annotation,
                summary(),
                "restore the missing members if you can. Otherwise " + otherCopies(observation)
                        + "preview the recovery with " + command(observation)
                        + ", and accept the loss with: kubectl annotate --overwrite kvc "
                        + observation.key().name() + " -n "
                        + observation.key().namespace() + " " + annotation));
        waits.removeIf(wait -> wait.check() == Check.REPLACEMENTS_LIMITED); // waiting for the limit would not help
    }

    private String summary() {
        return RecoveryText.of(ring, losses, losses.preview(observation, ring));
    }

    private Decision evaluate(String value) {
        if (value.startsWith(REFUSED)) {
            warn(
                    Check.RECOVERY_REFUSED,
                    value.substring(REFUSED.length()),
                    "run " + command(observation) + " for the current state, or remove the annotation: " + removal());
            return new None();
        }
        Optional<Confirmation.Recovery> parsed = Confirmation.Recovery.parse(value);
        if (parsed.isEmpty()) {
            return refuse(value, "it must be the ring epoch, optionally followed by a colon and the lost members");
        }
        Confirmation.Recovery confirmation = parsed.get();
        if (confirmation.epoch() > 0 && confirmation.epoch() < ring.recoveryEpoch()) {
            return new None(); // already applied, or superseded by a later recovery
        }
        if (confirmation.epoch() != ring.epoch()) {
            return refuse(value, "the current ring epoch is " + ring.epoch());
        }
        return mismatch(confirmation).map(why -> refuse(value, why)).orElseGet(() -> applyWhenPossible(value));
    }

    /** An epoch alone excludes only members whose pods run with other stores. Unreachable members must be named. */
    private Optional<String> mismatch(Confirmation.Recovery confirmation) {
        if (!losses.undecided().isEmpty()) {
            return Optional.empty();
        }
        if (!needed) {
            boolean reachable = ring.members().stream()
                    .anyMatch(member -> observation.report(member).isPresent());
            return Optional.of(reachable ? "the cluster needs no forced recovery" : "no member is reachable");
        }
        if (confirmation.members().isEmpty()) {
            return losses.unreachable().isEmpty()
                    ? Optional.empty()
                    : Optional.of("it does not name the unreachable members, whose volumes may be intact: "
                            + RecoveryText.names(losses.unreachable()));
        }
        return confirmation.equals(Confirmation.Recovery.of(ring.epoch(), losses.lost()))
                ? Optional.empty()
                : Optional.of("the lost members are: " + RecoveryText.names(losses.lost()));
    }

    private Decision applyWhenPossible(String value) {
        if (!losses.undecided().isEmpty()) {
            return whileUndecided(value);
        }
        return switch (ForcedRecovery.apply(ring, losses.lostStores())) {
            case RingCheck.Valid(Ring next) -> new Apply(next, summary());
            case RingCheck.Invalid invalid -> refuse(value, "the resulting ring is invalid: " + invalid.message());
        };
    }

    /**
     * Holds the confirmation while a newly started operator connects to the members. Any other uncertainty rejects it.
     */
    private Decision whileUndecided(String value) {
        String names = RecoveryText.names(losses.undecided());
        boolean connecting = losses.undecided().stream()
                .allMatch(member -> observation
                        .pod(member.getName())
                        .filter(PodView::isLivenessUnknown)
                        .isPresent());
        if (DownMembers.hasWatchedLongEnough(observation) && !connecting) {
            return refuse(
                    value,
                    "these members are starting, or neither serving nor unreachable for "
                            + Losses.MIN_UNREACHABLE_TIME.toSeconds() + "s: " + names);
        }
        warn(
                Check.RECOVERY_HELD,
                "the operator has just started watching these members and has no report from them yet: " + names,
                "wait for spec.healing.downAfter, or cancel the recovery: " + removal());
        return new None();
    }

    private static Decision refuse(String value, String why) {
        String shown = value.length() <= SHOWN_CHARACTERS ? value : value.substring(0, SHOWN_CHARACTERS) + "...";
        return new Refuse(value, REFUSED + "the confirmation '" + shown + "' was not applied because " + why);
    }

    private void warn(Check check, String why, String remedy) {
        waits.add(new Wait(check, Labels.FORCE_RECOVERY, why, remedy));
    }

    private String removal() {
        return "kubectl annotate kvc " + observation.key().name() + " -n "
                + observation.key().namespace() + " " + Labels.FORCE_RECOVERY + "-";
    }
}
