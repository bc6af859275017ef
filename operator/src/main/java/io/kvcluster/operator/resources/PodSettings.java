package io.kvcluster.operator.resources;

import io.kvcluster.crd.ImagePullPolicy;
import java.util.List;

/**
 * Storage pod settings that do not come from the spec.
 *
 * @param defaultImage the image to use if spec.image is unset
 * @param pullSecrets names of image pull Secrets
 * @param assignsUserIds whether the namespace assigns user IDs, so that the pod must not set one
 * @param pinsZone whether to add the pod's zone to every node affinity term
 * @param partitions the ring's partition count, which overrides the spec; 0 to use the spec
 * @param pullPolicy pull policy of the default image
 * @param operatorNamespace the operator's namespace; empty if it runs outside Kubernetes
 * @param archives the archives that the pods can access
 * @param earlierRequests whether the cluster keeps the smaller default requests of earlier releases
 */
public record PodSettings(
        String defaultImage,
        List<String> pullSecrets,
        boolean assignsUserIds,
        boolean pinsZone,
        int partitions,
        ImagePullPolicy pullPolicy,
        String operatorNamespace,
        PodArchives archives,
        SecuritySetup security,
        boolean earlierRequests) {
    public PodSettings {
        pullSecrets = List.copyOf(pullSecrets);
    }

    /** Returns the default settings with this image. */
    public static PodSettings of(String defaultImage) {
        return new PodSettings(
                defaultImage,
                List.of(),
                false,
                true,
                0,
                ImagePullPolicy.IF_NOT_PRESENT,
                "",
                PodArchives.NONE,
                SecuritySetup.NONE,
                false);
    }

    public PodSettings withPullSecrets(List<String> names) {
        return new PodSettings(
                defaultImage,
                names,
                assignsUserIds,
                pinsZone,
                partitions,
                pullPolicy,
                operatorNamespace,
                archives,
                security,
                earlierRequests);
    }

    public PodSettings withUserIds(boolean given) {
        return new PodSettings(
                defaultImage,
                pullSecrets,
                given,
                pinsZone,
                partitions,
                pullPolicy,
                operatorNamespace,
                archives,
                security,
                earlierRequests);
    }

    public PodSettings withZonePinning(boolean holds) {
        return new PodSettings(
                defaultImage,
                pullSecrets,
                assignsUserIds,
                holds,
                partitions,
                pullPolicy,
                operatorNamespace,
                archives,
                security,
                earlierRequests);
    }

    public PodSettings withPartitions(int count) {
        return new PodSettings(
                defaultImage,
                pullSecrets,
                assignsUserIds,
                pinsZone,
                count,
                pullPolicy,
                operatorNamespace,
                archives,
                security,
                earlierRequests);
    }

    /** Returns a copy with the pull policy and operator namespace of the installation. */
    public PodSettings withInstallation(ImagePullPolicy policy, String namespace) {
        return new PodSettings(
                defaultImage,
                pullSecrets,
                assignsUserIds,
                pinsZone,
                partitions,
                policy,
                namespace,
                archives,
                security,
                earlierRequests);
    }

    public PodSettings withArchives(PodArchives mounted) {
        return new PodSettings(
                defaultImage,
                pullSecrets,
                assignsUserIds,
                pinsZone,
                partitions,
                pullPolicy,
                operatorNamespace,
                mounted,
                security,
                earlierRequests);
    }

    public PodSettings withSecurity(SecuritySetup setup) {
        return new PodSettings(
                defaultImage,
                pullSecrets,
                assignsUserIds,
                pinsZone,
                partitions,
                pullPolicy,
                operatorNamespace,
                archives,
                setup,
                earlierRequests);
    }

    public PodSettings withEarlierRequests(boolean kept) {
        return new PodSettings(
                defaultImage,
                pullSecrets,
                assignsUserIds,
                pinsZone,
                partitions,
                pullPolicy,
                operatorNamespace,
                archives,
                security,
                kept);
    }
}
