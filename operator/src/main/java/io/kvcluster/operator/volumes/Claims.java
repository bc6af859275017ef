package io.kvcluster.operator.volumes;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.kvcluster.crd.ReclaimPolicy;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.observation.Shape;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.operator.resources.PruneProtection;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares the volume claims of a cluster with its spec and its ring. Pure. */
public final class Claims {
    private static final String AT_ITS_OWN_TIME =
            "the storage driver resizes it; until then the pod goes on with what it has. A driver that resizes only"
                    + " detached volumes does it while spec.stopped is true";

    private Claims() {}

    /** A claim that has to say whose data it holds. */
    public record Unlabelled(String claim, String clusterId) {}

    /** A PVC that lacks these annotations of {@link PruneProtection}. */
    public record Unprotected(String claim, Map<String, String> annotations) {}

    /** A claim that is smaller than the spec wants. */
    public record TooSmall(String claim, String uid, String from, String to) {}

    /** The claim of a member that left the ring. */
    public record Unneeded(String claim, String uid) {}

    /** A StatefulSet that would make new claims smaller than the spec wants them; the present ones are large enough. */
    public record Outgrown(String from, String to) {}

    /** Claims of members that do not carry the cluster's id yet: only where the pod reported the member's own store. */
    public static List<Unlabelled> unlabelled(Observation world) {
        List<Unlabelled> found = new ArrayList<>();
        for (Ring ring : world.ring().stream().toList()) {
            for (Member member : ring.members()) {
                Optional<PersistentVolumeClaim> claim = claim(world, Names.claim(member.getName()));
                if (world.report(member).isPresent() && claim.isPresent() && clusterId(claim.get()) == null) {
                    found.add(new Unlabelled(claim.get().getMetadata().getName(), ring.clusterId()));
                }
            }
        }
        return found;
    }

    /** The PVC template of a StatefulSet is immutable, so StatefulSets of earlier releases keep creating such PVCs. */
    public static List<Unprotected> unprotected(Observation world) {
        return world.claims().stream()
                .filter(claim -> claim.getMetadata().getDeletionTimestamp() == null)
                .map(claim -> new Unprotected(
                        claim.getMetadata().getName(),
                        PruneProtection.missingFrom(
                                Objects.requireNonNullElse(claim.getMetadata().getAnnotations(), Map.of()))))
                .filter(claim -> !claim.annotations().isEmpty())
                .toList();
    }

    public static List<TooSmall> tooSmall(Observation world) {
        String wanted = world.spec().storage().size();
        return inUse(world)
                .filter(claim -> bytes(requested(claim)).compareTo(bytes(wanted)) < 0)
                .map(claim -> new TooSmall(
                        claim.getMetadata().getName(), claim.getMetadata().getUid(), requested(claim), wanted))
                .toList();
    }

    /** Claims that ask for more than they have: their driver resizes them at its own time. */
    public static List<Wait> notResized(Observation world) {
        return inUse(world)
                .filter(claim -> has(claim)
                        .filter(size -> bytes(size).compareTo(bytes(requested(claim))) < 0)
                        .isPresent())
                .map(claim -> new Wait(
                        Check.VOLUME_NOT_RESIZED,
                        "PersistentVolumeClaim/" + claim.getMetadata().getName(),
                        "it asks for " + requested(claim) + " and has "
                                + has(claim).orElseThrow() + told(claim),
                        isRefusedInUse(claim) ? remedyOfRefusal(world, claim) : AT_ITS_OWN_TIME))
                .toList();
    }

    /** The driver answered FAILED_PRECONDITION, by which CSI means that it does not resize a volume in use. */
    private static boolean isRefusedInUse(PersistentVolumeClaim claim) {
        return claim.getStatus().getConditions().stream()
                .anyMatch(condition -> "ControllerResizeError".equals(condition.getType())
                        && String.valueOf(condition.getMessage()).contains("FailedPrecondition"));
    }

    private static String remedyOfRefusal(Observation world, PersistentVolumeClaim claim) {
        String pod = Names.podOfClaim(claim.getMetadata().getName());
        return "the storage driver resizes detached volumes only, which it does while spec.stopped is true"
                + (world.spec().replicationFactor() == 1
                        ? ""
                        : ". Or give each pod a new volume, one pod at a time, " + renewal(pod));
    }

    /** How a member gets a new volume while the others serve; for messages. */
    public static String renewal(String pod) {
        return "while every other member serves: kubectl delete pvc " + Names.claim(pod)
                + " --wait=false, then kubectl delete pod " + pod
                + ". That deletes its copy; it comes back empty and gets its copies from the others";
    }

    private static String told(PersistentVolumeClaim claim) {
        return claim.getStatus().getConditions().stream()
                .map(condition -> "; " + condition.getType()
                        + (condition.getMessage() == null ? "" : ": " + condition.getMessage()))
                .collect(Collectors.joining());
    }

    private static Optional<String> has(PersistentVolumeClaim claim) {
        return Optional.ofNullable(claim.getStatus())
                .map(PersistentVolumeClaimStatus::getCapacity)
                .map(capacity -> capacity.get("storage"))
                .map(Quantity::toString);
    }

    /** Claims that were deleted while their pods run: the data on them is still needed, and is lost when the pod ends. */
    public static List<Wait> deleted(Observation world) {
        return world.pods().values().stream()
                .filter(pod -> !pod.isLeaving() && world.losesVolume(pod.name()))
                .map(PodView::name)
                .sorted()
                .map(pod -> deleted(world, pod))
                .toList();
    }

    private static Wait deleted(Observation world, String pod) {
        PersistentVolumeClaim claim = ofPod(world, pod).orElseThrow();
        String volume = claim.getSpec().getVolumeName();
        boolean only = world.spec().replicationFactor() == 1;
        return new Wait(
                Check.CLAIM_DELETED,
                "PersistentVolumeClaim/" + claim.getMetadata().getName(),
                claim.getMetadata().getName() + " was deleted while " + pod
                        + " runs on it: its data goes when the pod ends, so the operator does not restart it"
                        + (only ? "; there is no other copy" : ""),
                (volume == null
                                ? "copy the data"
                                : "to keep the volume: kubectl patch pv " + volume
                                        + " -p '{\"spec\":{\"persistentVolumeReclaimPolicy\":\"Retain\"}}'")
                        + (only
                                ? ""
                                : "; if its copy may go, delete the pod, one at a time and only while every other member"
                                        + " serves: it comes back empty and gets its copies from them"));
    }

    /**
     * Only when each claim of its pods asks for that size already: new volumes are never larger than present ones that cannot grow.
     */
    public static Optional<Outgrown> outgrown(Observation world, StatefulSet set) {
        String wanted = world.spec().storage().size();
        String prefix = Names.claim(set.getMetadata().getName()) + "-";
        boolean grown =
                tooSmall(world).stream().noneMatch(claim -> claim.claim().startsWith(prefix));
        return set.getSpec().getVolumeClaimTemplates().stream()
                .map(Claims::requested)
                .filter(size -> grown && bytes(size).compareTo(bytes(wanted)) < 0)
                .findFirst()
                .map(size -> new Outgrown(size, wanted));
    }

    private static Stream<PersistentVolumeClaim> inUse(Observation world) {
        return world.claims().stream()
                .filter(claim -> claim.getMetadata().getDeletionTimestamp() == null)
                .filter(claim -> isOf(world, claim));
    }

    /** A claim to be deleted, where the spec says that such claims go. The first; they go one after the other. */
    public static Optional<Unneeded> unneeded(Observation world) {
        return ofThoseWhoLeft(world, ReclaimPolicy.DELETE);
    }

    /** A claim to be set aside, where the spec says so. */
    public static Optional<Unneeded> toQuarantine(Observation world) {
        return ofThoseWhoLeft(world, ReclaimPolicy.QUARANTINE);
    }

    /**
     * The claim of a pod that was drained and is gone: its store is in no ring, and no StatefulSet would start a pod on it. A
     * quarantined claim stays, whatever the spec says by now: a human decides about it.
     */
    private static Optional<Unneeded> ofThoseWhoLeft(Observation world, ReclaimPolicy policy) {
        if (world.spec().storage().reclaim() != policy || world.ring().isEmpty()) {
            return Optional.empty();
        }
        Ring ring = world.ring().get();
        return world.claims().stream()
                .filter(claim -> claim.getMetadata().getDeletionTimestamp() == null && !isQuarantined(claim))
                .filter(claim -> drained(claim)
                        .filter(store -> ring.member(store).isEmpty())
                        .isPresent())
                .filter(claim -> isOfNoPod(world, ring, claim.getMetadata().getName()))
                .findFirst()
                .map(claim -> new Unneeded(
                        claim.getMetadata().getName(), claim.getMetadata().getUid()));
    }

    private static boolean isOfNoPod(Observation world, Ring ring, String claim) {
        boolean wanted = world.shape().pods().stream().map(Names::claim).anyMatch(claim::equals);
        boolean there = world.pods().keySet().stream().map(Names::claim).anyMatch(claim::equals);
        boolean named = ring.members().stream()
                .map(member -> Names.claim(member.getName()))
                .anyMatch(claim::equals);
        return !wanted && !there && !named && world.statefulSets().stream().noneMatch(set -> mayStart(set, claim));
    }

    /** As far as is known: a controller that has not seen the smaller number yet may start it once more. */
    private static boolean mayStart(StatefulSet set, String claim) {
        String prefix = Names.claim(set.getMetadata().getName()) + "-";
        boolean its = claim.startsWith(prefix)
                && claim.substring(prefix.length()).chars().allMatch(Character::isDigit);
        boolean knows = set.getStatus() != null
                && Objects.equals(
                        set.getStatus().getObservedGeneration(),
                        set.getMetadata().getGeneration());
        return its && (!knows || Shape.ordinal(claim) < set.getSpec().getReplicas());
    }

    private static boolean isQuarantined(PersistentVolumeClaim claim) {
        return label(claim, Labels.QUARANTINED) != null;
    }

    /** A claim of that pod is set aside: a human has to release it before the pod starts on it. */
    public static Optional<Wait> setAside(Observation world, String pod) {
        return ofPod(world, pod)
                .filter(Claims::isQuarantined)
                .map(claim -> new Wait(
                        Check.QUARANTINED_VOLUME,
                        "PersistentVolumeClaim/" + claim.getMetadata().getName(),
                        pod + " is to start, but the volume that a member left behind is quarantined",
                        "use it again: kubectl label pvc " + claim.getMetadata().getName() + " " + Labels.QUARANTINED
                                + "- ; or set spec.replicas back; or delete the claim with what is on it"));
    }

    /**
     * Claims of an earlier cluster: a human has to release them before pods use them again. The claim of a member that left is not
     * among them: it holds no data and stops only the pod of its own name.
     */
    public static Optional<Wait> quarantined(Observation world) {
        return world.claims().stream()
                .filter(claim -> isQuarantined(claim) && drained(claim).isEmpty())
                .findFirst()
                .map(claim -> new Wait(
                        Check.QUARANTINED_VOLUME,
                        "PersistentVolumeClaim/" + claim.getMetadata().getName(),
                        "the volume of an earlier cluster of this name is quarantined, no pods are started on it",
                        "use it again: kubectl label pvc " + claim.getMetadata().getName() + " " + Labels.QUARANTINED
                                + "- ; or delete the claim and its data"));
    }

    public static @Nullable String clusterId(PersistentVolumeClaim claim) {
        return label(claim, Labels.CLUSTER_ID);
    }

    /** The store that was drained on it. */
    public static Optional<String> drained(PersistentVolumeClaim claim) {
        return Optional.ofNullable(label(claim, Labels.DRAINED));
    }

    /** The claim of that pod says of that very store that it was drained. */
    public static boolean isDrained(Observation world, String pod, String storeId) {
        return ofPod(world, pod)
                .flatMap(Claims::drained)
                .filter(storeId::equals)
                .isPresent();
    }

    private static @Nullable String label(PersistentVolumeClaim claim, String key) {
        Map<String, String> labels = claim.getMetadata().getLabels();
        return labels == null ? null : labels.get(key);
    }

    private static boolean isOf(Observation world, PersistentVolumeClaim claim) {
        return world.shape().pods().stream()
                .anyMatch(pod -> Names.claim(pod).equals(claim.getMetadata().getName()));
    }

    /** The claim on which a pod of that name stores its data. */
    public static Optional<PersistentVolumeClaim> ofPod(Observation world, String pod) {
        return claim(world, Names.claim(pod));
    }

    private static Optional<PersistentVolumeClaim> claim(Observation world, String name) {
        return world.claims().stream()
                .filter(claim -> claim.getMetadata().getName().equals(name))
                .findFirst();
    }

    private static String requested(PersistentVolumeClaim claim) {
        Quantity quantity = claim.getSpec().getResources().getRequests().get("storage");
        return quantity == null ? "0" : quantity.toString();
    }

    private static BigDecimal bytes(String quantity) {
        return Quantity.getAmountInBytes(Quantity.parse(quantity));
    }
}
