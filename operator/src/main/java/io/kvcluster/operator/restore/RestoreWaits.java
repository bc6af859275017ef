package io.kvcluster.operator.restore;

import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.Restore;
import io.kvcluster.crd.Security;
import io.kvcluster.crd.SecurityState;
import io.kvcluster.operator.nodeadmin.JobText;
import io.kvcluster.operator.observation.Archives;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.proto.backup.ArchiveProblem;
import io.kvcluster.proto.backup.JobProgress;
import io.kvcluster.proto.backup.PlannedRestore;
import io.kvcluster.proto.ring.Defaults;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The waits and warnings of a restore, each with its cause and remedy. */
public final class RestoreWaits {
    private static final String FIELD = "spec.bootstrap.restore";

    /** Set by {@code kv restore} if it has kept the source's settings without knowing the source's namespace. */
    private static final String REPLACES_SOURCE = "kvcluster.io/replaces-source";

    private static final String START_OVER =
            "delete this KvCluster and its PVCs, which hold only the incomplete restore, and create it again";

    private RestoreWaits() {}

    /** Describes a node's problem with the archive. An outage during the import is not a failure, because the node keeps trying. */
    public static Wait of(String pod, ArchiveProblem problem, Restore source, boolean loading) {
        String remedy = switch (problem.getKind()) {
            case DENIED -> Archives.accessRemedy(FIELD, source, true);
            case UNREACHABLE -> Archives.accessRemedy(FIELD, source, false);
            case DAMAGED ->
                "put an intact copy of the object into the archive; or "
                        + (loading
                                ? START_OVER + " with another backup or time"
                                : "choose another backup or time in " + FIELD);
            case NOT_FOUND, NO_RECOVERY_POINT -> "correct " + FIELD + "; nothing has been imported yet";
            case NOT_READY, KIND_UNSPECIFIED, UNRECOGNIZED ->
                "remove the cause if it persists; the restore then continues";
        };
        boolean failed = switch (problem.getKind()) {
            case DENIED, DAMAGED, NOT_FOUND, NO_RECOVERY_POINT -> true;
            case UNREACHABLE -> !loading;
            case NOT_READY, KIND_UNSPECIFIED, UNRECOGNIZED -> false;
        };
        return new Wait(
                failed ? Check.RESTORE_FAILED : Check.RESTORE_STALLED,
                "Pod/" + pod,
                pod + " cannot " + (loading ? "import the archive: " : "plan the restore: ") + problem.getMessage(),
                remedy);
    }

    public static Wait callFailed(String pod, String why) {
        return new Wait(
                Check.RESTORE_STALLED,
                "Pod/" + pod,
                pod + " did not accept the restore request: " + why,
                "make sure that the operator can reach the pod");
    }

    /** <b>Must</b>: the conflict policy equals the source's, because merging under another policy could discard siblings. */
    public static Optional<Wait> differentPolicy(PlannedRestore plan, Defaults defaults) {
        String source = policy(plan.getConflictResolution(), plan.getResolver());
        String wanted = policy(defaults.getConflictResolution(), defaults.getResolver());
        return source.equals(wanted)
                ? Optional.empty()
                : Optional.of(new Wait(
                        Check.RESTORE_FAILED,
                        "spec.conflictResolution",
                        "spec.conflictResolution is " + wanted + ", but the source cluster used " + source
                                + "; importing under another policy could discard values",
                        "set spec.conflictResolution to " + source + "; you can change it after the restore"));
    }

    /** <b>Must</b>: only an explicit clientAuth opens the data of a protected cluster (ADR 39). */
    public static Optional<Wait> lostProtection(PlannedRestore plan, Observation observation) {
        boolean explicit = Optional.ofNullable(observation.spec().security())
                .map(Security::clientAuth)
                .isPresent();
        boolean required = Optional.ofNullable(observation.cluster().getStatus())
                .map(KvClusterStatus::security)
                .map(SecurityState::clientAuth)
                .equals(Optional.of(Security.ClientAuth.REQUIRED));
        if (!plan.getClientAuthRequired() || required) {
            return Optional.empty();
        }
        if (!explicit) {
            return Optional.of(new Wait(
                    Check.RESTORE_FAILED,
                    "spec.security.clientAuth",
                    "spec.security.clientAuth is not set, but the source cluster required its clients to authenticate",
                    "set spec.security.clientAuth to Required, or to Disabled to open the data to every client"));
        }
        return Optional.ofNullable(observation.spec().security())
                .filter(security -> security.clientAuth() == Security.ClientAuth.REQUIRED)
                .map(_ -> inProgress("waiting until the pods enforce clientAuth Required"));
    }

    /** <b>Must</b>: a cluster that has the source's access rules as its replacement is in the source's namespace (ADR 60). */
    public static Optional<Wait> otherNamespace(PlannedRestore plan, Observation observation) {
        Map<String, String> annotations = observation.cluster().getMetadata().getAnnotations();
        boolean copy = !plan.getNamespace().isEmpty()
                && !plan.getNamespace().equals(observation.key().namespace());
        return copy && annotations != null && annotations.containsKey(REPLACES_SOURCE)
                ? Optional.of(new Wait(
                        Check.RESTORE_FAILED,
                        REPLACES_SOURCE,
                        "the source was in namespace " + plan.getNamespace()
                                + ", so this cluster would be a copy with the source's access rules, link, archive or Service settings",
                        "delete this KvCluster, and repeat kv restore with --copy to leave them out; or, if this cluster replaces the source, keep them with: kubectl annotate kvc "
                                + observation.key().name() + " -n "
                                + observation.key().namespace() + " "
                                + REPLACES_SOURCE + "-"))
                : Optional.empty();
    }

    /** Empty for a short job that nothing delays. */
    public static Optional<Wait> planning(String pod, JobProgress progress) {
        return JobText.of(progress).map(text -> inProgress(pod + " is choosing the objects to import: " + text));
    }

    private static String policy(String conflictResolution, String resolver) {
        return resolver.isEmpty() ? conflictResolution : conflictResolution + " with resolver " + resolver;
    }

    public static Wait inProgress(String message) {
        return new Wait(Check.RESTORING, FIELD, message, Wait.NO_ACTION + "status.restore shows the progress");
    }

    public static Wait membersAbsent(List<String> members) {
        return new Wait(
                Check.RESTORING,
                FIELD,
                "the import needs every member, and is waiting for " + String.join(", ", members),
                Wait.NO_ACTION + "the import continues when the members serve again or have been replaced");
    }

    public static Wait sourceRemoved() {
        return new Wait(
                Check.RESTORE_FAILED,
                FIELD,
                FIELD
                        + " was removed before the restore finished; the data is incomplete, so the cluster serves no requests",
                "add " + FIELD + " again to continue; or " + START_OVER);
    }

    public static Wait planLost(Observation observation) {
        String map = "ConfigMap/" + Names.restoreConfigMap(observation.key().name());
        return new Wait(
                Check.RESTORE_PLAN_LOST,
                map,
                "the volumes hold an unfinished restore, but its plan in " + map
                        + " is missing or was changed; continuing with another plan could bring back deleted keys",
                START_OVER);
    }

    /** Returns a warning if the spec asks for a restore that this cluster, which has a ring or had one, will not perform. */
    public static Optional<Wait> skipped(Observation observation) {
        Optional<Restore> source = observation.spec().restoreSource();
        if (source.isEmpty() || (observation.ring().isEmpty() && !isRingExpected(observation))) {
            return Optional.empty();
        }
        boolean loading = observation.ring().filter(Archives::isRestoring).isPresent();
        Optional<StoredPlan> plan = observation.ring().flatMap(ring -> StoredPlan.of(observation, ring));
        String wanted = StoredPlan.point(source.get());
        if (plan.isEmpty()) {
            return loading
                    ? Optional.empty()
                    : Optional.of(new Wait(
                            Check.RESTORE_SKIPPED,
                            FIELD,
                            FIELD
                                    + " is ignored, because this cluster or its retained volumes already have data; a restore never changes an existing cluster",
                            "restore into a KvCluster with a new name, and remove spec.bootstrap from this one"));
        }
        return plan.filter(fixed -> !fixed.point().equals(wanted))
                .map(fixed -> new Wait(
                        Check.RESTORE_SKIPPED,
                        FIELD,
                        FIELD + " now asks for " + wanted + ", but this cluster " + (loading ? "is being" : "was")
                                + " restored from " + fixed.point(),
                        "restore into a KvCluster with a new name, and revert " + FIELD + " in this one"));
    }

    /** Returns whether existing volumes will supply a ring, and this KvCluster did not restore it. */
    private static boolean isRingExpected(Observation observation) {
        return new Archives(observation).pendingRestore().isEmpty()
                && StoredPlan.of(observation)
                        .filter(plan -> !plan.clusterId().isEmpty())
                        .isEmpty();
    }
}
