package io.kvcluster.operator.cluster;

import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.operator.moves.MoveProgress;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.operator.resources.PodSettings;
import io.kvcluster.operator.rollout.Rollout;
import io.kvcluster.operator.volumes.Claims;
import io.kvcluster.operator.volumes.Reclaim;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Computes the plan for an observation. Pure and deterministic. */
final class Planner {
    private final PodSettings podDefaults;

    /** @param podDefaults storage pod settings that do not come from the spec */
    Planner(PodSettings podDefaults) {
        this.podDefaults = podDefaults;
    }

    Plan plan(Observation world) {
        if (world.spec().paused()) {
            return new Plan(List.of(), List.of(paused()), new MoveProgress.Unknown());
        }
        List<Step> steps = new ArrayList<>();
        List<Wait> waits = new ArrayList<>();
        recordSpec(world, steps);
        Optional<Wait> quarantine = Claims.quarantined(world);
        quarantine.ifPresent(waits::add);
        PodProblems.plan(world, waits);
        ObjectPlan.plan(world, podDefaults, quarantine.isEmpty(), steps, waits);
        Claims.unprotected(world)
                .forEach(claim -> steps.add(new Step.ProtectClaim(claim.claim(), claim.annotations())));
        if (world.spec().stopped()) {
            waits.add(stopped());
            growing(world, steps, waits);
            return new Plan(steps, waits, new MoveProgress.Unknown());
        }
        MoveProgress progress = quarantine.isEmpty() ? RingPlan.plan(world, steps, waits) : new MoveProgress.Unknown();
        HeldChanges.plan(world, waits);
        WrongZones.plan(world, waits);
        waits.addAll(Claims.deleted(world));
        LostStores.plan(world, waits);
        ClockSkew.plan(world, waits);
        Claims.unlabelled(world).forEach(claim -> steps.add(new Step.LabelClaim(claim.claim(), claim.clusterId())));
        Claims.unneeded(world).ifPresent(claim -> steps.add(new Step.DeleteClaim(claim.claim(), claim.uid())));
        Claims.toQuarantine(world)
                .ifPresent(claim ->
                        steps.add(new Step.QuarantineClaim(claim.claim(), claim.uid(), Reclaim.stamp(world.now()))));
        growing(world, steps, waits);
        disruptive(world, steps, waits);
        return new Plan(steps, waits, progress);
    }

    private static void growing(Observation world, List<Step> steps, List<Wait> waits) {
        Claims.tooSmall(world)
                .forEach(claim -> steps.add(new Step.GrowVolume(claim.claim(), claim.uid(), claim.from(), claim.to())));
        waits.addAll(Claims.notResized(world));
    }

    /**
     * Plans at most one pod restart. A failed volume resize does not block it, so a broken pod template can still be
     * fixed.
     */
    private static void disruptive(Observation world, List<Step> steps, List<Wait> waits) {
        switch (Rollout.next(world)) {
            case Rollout.UpToDate() -> {}
            case Rollout.Held(Wait reason) -> waits.add(reason);
            case Rollout.Restart(String pod, String uid, String reason, boolean serves) ->
                steps.add(new Step.RestartPod(pod, uid, reason, serves));
        }
    }

    private static void recordSpec(Observation world, List<Step> steps) {
        if (!world.effectiveSpec().problems().isEmpty()) {
            return;
        }
        String json = Serialization.asJson(world.spec());
        Map<String, String> annotations = world.cluster().getMetadata().getAnnotations();
        if (annotations == null || !json.equals(annotations.get(Labels.LAST_VALID_SPEC))) {
            steps.add(new Step.RecordSpec(json));
        }
    }

    private static Wait stopped() {
        return new Wait(
                Check.STOPPED,
                "spec.stopped",
                "the cluster is stopped: no storage pod runs, volumes and ring are kept, and no member is replaced",
                "set spec.stopped to false");
    }

    private static Wait paused() {
        return new Wait(
                Check.PAUSED,
                "spec.paused",
                "reconciliation is paused: the operator updates the status but changes nothing else",
                "set spec.paused to false");
    }
}
