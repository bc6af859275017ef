package io.kvcluster.operator.observation;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.kvcluster.crd.ArchiveLocation;
import io.kvcluster.crd.Restore;
import io.kvcluster.crd.S3Location;
import io.kvcluster.crd.VolumeLocation;
import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.operator.resources.PodArchives;
import io.kvcluster.proto.backup.ArchiveStatus;
import io.kvcluster.ring.Ring;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides which archives the pods need now.
 *
 * <p><b>Must</b>: a PVC that pods cannot mount stays out of the pod template and restarts no pod. Otherwise a problem of
 * the archive would keep pods from starting.
 */
public record Archives(Observation observation) {
    /** Returns whether the ring loads a restore. A secondary is loading too, but from its primary. */
    public static boolean isRestoring(Ring ring) {
        return ring.isLoading() && !ring.link().isSecondary();
    }

    /** Returns the archives of the pod template. */
    public PodArchives mounted() {
        return new PodArchives(
                Optional.ofNullable(observation.spec().backup())
                        .filter(_ -> backupVolumeProblem().isEmpty()),
                pendingRestore().filter(_ -> restoreVolumeProblem().isEmpty()));
    }

    /** Returns whether a pod or template with this metadata has the archives that it needs. It may have a finished restore's. */
    public boolean areCurrentIn(ObjectMeta metadata) {
        Map<String, String> actual = Objects.requireNonNullElse(metadata.getAnnotations(), Map.of());
        return actual.entrySet().containsAll(mounted().hashes().entrySet())
                && (observation.spec().backup() != null || !actual.containsKey(Labels.BACKUP_HASH));
    }

    /** Returns the reports of the members that use the archive of the spec, by pod. */
    public Map<String, ArchiveStatus> reports() {
        Map<String, ArchiveStatus> reports = new TreeMap<>();
        observation.ring().stream()
                .flatMap(ring -> ring.members().stream())
                .filter(member -> observation
                        .pod(member.getName())
                        .filter(pod -> areCurrentIn(pod.pod().getMetadata()))
                        .isPresent())
                .forEach(member -> observation
                        .report(member)
                        .flatMap(NodeReport::archive)
                        .ifPresent(report -> reports.put(member.getName(), report)));
        return reports;
    }

    /** Warns if the archive has another cluster of this name. Clients may write before anyone has seen that. */
    public Optional<Wait> earlierCluster() {
        boolean empty = observation.pods().values().stream()
                .flatMap(pod -> pod.report().stream())
                .allMatch(report -> report.load().keys() == 0);
        boolean young = Optional.ofNullable(observation.cluster().getMetadata().getCreationTimestamp())
                .filter(created ->
                        observation.now().isBefore(Instant.parse(created).plus(Duration.ofDays(1))))
                .isPresent();
        boolean mayReplaceOne = observation.spec().restoreSource().isEmpty() && (empty || young);
        return reports().values().stream()
                .filter(report -> mayReplaceOne && report.getNamesakesCount() > 0)
                .findFirst()
                .map(
                        report -> new Wait(
                                Check.EARLIER_CLUSTER_ARCHIVED,
                                "spec.backup",
                                "this cluster started empty, and " + String.join("; ", report.getNamesakesList()),
                                "if this cluster replaces one that was lost, restore that one; otherwise, the warning ends once the cluster has keys and is a day old"));
    }

    /** Returns the source of a restore that is loading or can still start. */
    public Optional<Restore> pendingRestore() {
        return observation
                .spec()
                .restoreSource()
                .filter(_ -> observation.ring().map(Archives::isRestoring).orElseGet(this::isNewCluster));
    }

    /** Returns whether pod creation should wait, because the pods would only be restarted to mount a volume. */
    public boolean delaysFirstPods() {
        return observation.statefulSets().isEmpty()
                && isNewCluster()
                && (restoreVolumeProblem().isPresent()
                        || isBinding(observation.spec().backup()));
    }

    public Optional<Wait> backupVolumeProblem() {
        return Optional.ofNullable(observation.spec().backup())
                .flatMap(archive ->
                        volumeProblem("spec.backup", archive, Set.of("ReadWriteMany"), Check.BACKUP_VOLUME_UNUSABLE));
    }

    public Optional<Wait> restoreVolumeProblem() {
        return pendingRestore()
                .flatMap(archive -> volumeProblem(
                        "spec.bootstrap.restore",
                        archive,
                        Set.of("ReadWriteMany", "ReadOnlyMany"),
                        isBinding(archive) ? Check.RESTORE_STALLED : Check.RESTORE_FAILED));
    }

    /** Returns the remedy for an archive that denies access or is unreachable. The nodes know only paths, not Kubernetes objects. */
    public static String accessRemedy(String field, ArchiveLocation archive, boolean denied) {
        S3Location s3 = archive.s3();
        if (s3 == null) {
            return denied
                    ? "give the user of the storage pods (65532 by default) access to the volume of " + field
                            + ".volume.claimName; NFS and hostPath volumes ignore fsGroup"
                    : "check that the volume of " + field + ".volume.claimName is available and has free space";
        }
        if (!denied) {
            return "check that bucket " + s3.bucketName() + " exists, that the endpoint and region in " + field
                    + ".s3 are correct, and that the pods can reach the endpoint";
        }
        return s3.secretName() == null
                ? "set " + field + ".s3.secretName, or give the workload identity in " + field
                        + ".s3.serviceAccountAnnotations access to bucket " + s3.bucketName()
                : "check that Secret " + s3.secretName()
                        + " exists in this namespace, and that its credentials grant access to bucket "
                        + s3.bucketName();
    }

    private boolean isNewCluster() {
        return observation.record() instanceof RingRecord.None
                && observation.claims().stream()
                        .filter(claim -> claim.getMetadata().getDeletionTimestamp() == null)
                        .noneMatch(claim -> claim.getMetadata().getLabels().containsKey(Labels.CLUSTER_ID))
                && observation.pods().values().stream()
                        .flatMap(pod -> pod.report().stream())
                        .allMatch(report -> report.clusterId().isEmpty());
    }

    private boolean isBinding(@Nullable ArchiveLocation archive) {
        return Optional.ofNullable(archive)
                .map(ArchiveLocation::volume)
                .map(volume -> observation.environment().archiveClaims().get(volume.claimName()))
                .filter(claim -> !claim.terminating() && !claim.bindable())
                .isPresent();
    }

    /** @param sharedModes the access modes that let pods on several Kubernetes nodes use the archive */
    private Optional<Wait> volumeProblem(String field, ArchiveLocation archive, Set<String> sharedModes, Check check) {
        VolumeLocation volume = archive.volume();
        if (volume == null) {
            return Optional.empty();
        }
        String name = volume.claimName();
        String namespace = observation.key().namespace();
        ArchiveClaim claim = observation.environment().archiveClaims().get(name);
        String cause;
        String remedy;
        if (claim == null) {
            cause = "does not exist";
            remedy = "create the PVC in namespace " + namespace + ", or correct " + field + ".volume.claimName";
        } else if (claim.terminating()) {
            cause = "is being deleted";
            remedy = "set " + field + ".volume.claimName to another PVC";
        } else if (!claim.bindable()) {
            cause = "is not bound to a volume";
            remedy = "wait for the PVC to be bound; if it is not, check kubectl describe pvc " + name + " -n "
                    + namespace;
        } else if (!canShare(claim, sharedModes)) {
            cause = "has the access modes " + String.join(", ", claim.accessModes()) + ", so not every pod can use it";
            remedy = "use a PVC with the access mode ReadWriteMany";
        } else {
            return Optional.empty();
        }
        return Optional.of(
                new Wait(check, "PersistentVolumeClaim/" + name, "PVC " + name + " of " + field + " " + cause, remedy));
    }

    private boolean canShare(ArchiveClaim claim, Set<String> sharedModes) {
        long machines = observation.pods().values().stream()
                .flatMap(pod -> pod.kubernetesNode().stream())
                .distinct()
                .count();
        return claim.accessModes().stream().anyMatch(sharedModes::contains)
                || (claim.accessModes().contains("ReadWriteOnce") && machines <= 1)
                || (claim.accessModes().contains("ReadWriteOncePod")
                        && observation.layout().pods().size() == 1);
    }
}
