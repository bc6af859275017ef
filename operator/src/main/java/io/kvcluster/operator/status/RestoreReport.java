package io.kvcluster.operator.status;

import com.google.common.base.Strings;
import io.fabric8.kubernetes.api.model.Condition;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.RestoreStatus;
import io.kvcluster.operator.observation.Archives;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.restore.Import;
import io.kvcluster.operator.restore.RestoreWaits;
import io.kvcluster.operator.restore.StoredPlan;
import io.kvcluster.ring.Ring;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Builds status.restore and the Restored condition. */
final class RestoreReport {
    private static final Set<Check> FAILURES = Set.of(Check.RESTORE_FAILED, Check.RESTORE_PLAN_LOST);

    private RestoreReport() {}

    /** @param keeps whether the nodes' reports are still missing after a start of the operator */
    static Optional<RestoreStatus> of(Observation observation, List<Wait> waits, boolean keeps) {
        Optional<Ring> ring = observation.ring();
        boolean loading = ring.filter(Archives::isRestoring).isPresent();
        if (!loading && observation.spec().restoreSource().isEmpty()) {
            return Optional.empty();
        }
        Optional<Wait> skipped = RestoreWaits.skipped(observation);
        if (!loading && skipped.isPresent()) {
            return Optional.of(withoutPlan(RestoreStatus.SKIPPED, text(skipped.get())));
        }
        if (!loading && ring.isPresent()) {
            return StoredPlan.of(observation, ring.get())
                    .map(plan -> withPlan(
                            RestoreStatus.COMPLETED,
                            "restored " + plan.point() + "; complete until " + plan.completeUntil(),
                            plan,
                            plan.planned().getPartitions(),
                            100));
        }
        Optional<RestoreStatus> before =
                Optional.ofNullable(observation.cluster().getStatus()).map(KvClusterStatus::restore);
        boolean ringLost =
                ring.isEmpty() && new Archives(observation).pendingRestore().isEmpty();
        return before.filter(_ -> ringLost || (keeps && loading)).or(() -> Optional.of(unfinished(observation, waits)));
    }

    private static RestoreStatus unfinished(Observation observation, List<Wait> waits) {
        Optional<Ring> ring = observation.ring();
        Optional<Wait> failure =
                waits.stream().filter(wait -> FAILURES.contains(wait.check())).findFirst();
        String phase = failure.isPresent()
                ? RestoreStatus.FAILED
                : ring.isPresent() ? RestoreStatus.LOADING : RestoreStatus.PLANNING;
        String message = failure.or(() -> waits.stream()
                        .filter(wait -> !wait.has(Check.Effect.WARNING))
                        // Missing members are usually the consequence of another wait.
                        .min(Comparator.comparing(Wait::isRoutine)
                                .thenComparing(wait -> wait.check() == Check.WAITING_FOR_MEMBERS)))
                .map(RestoreReport::text)
                .orElse(ring.isPresent() ? "all partitions are imported" : "choosing the objects to import");
        return ring.flatMap(known -> StoredPlan.of(observation, known).map(plan -> {
                    Import work = new Import(observation, known, plan);
                    return withPlan(phase, message, plan, work.loadedPartitions(), work.percent());
                }))
                .orElseGet(() -> withoutPlan(phase, message));
    }

    static Condition condition(RestoreStatus status, Conditions conditions) {
        String reason = switch (status.phase()) {
            case RestoreStatus.FAILED, RestoreStatus.SKIPPED -> "Restore" + status.phase();
            default -> status.phase();
        };
        return conditions.make(
                "Restored", status.phase().equals(RestoreStatus.COMPLETED), reason, String.valueOf(status.message()));
    }

    private static String text(Wait wait) {
        return wait.isRoutine() ? wait.message() : wait.message() + ". Remedy: " + wait.remedy();
    }

    private static RestoreStatus withoutPlan(String phase, String message) {
        return new RestoreStatus(phase, message, null, null, null, null, null, null);
    }

    private static RestoreStatus withPlan(String phase, String message, StoredPlan plan, int loaded, int percent) {
        return new RestoreStatus(
                phase,
                message,
                plan.planned().getClusterId(),
                plan.completeUntil(),
                plan.planned().getPartitions(),
                loaded,
                percent,
                Strings.emptyToNull(plan.planned().getWarning()));
    }
}
