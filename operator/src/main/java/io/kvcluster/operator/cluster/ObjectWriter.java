package io.kvcluster.operator.cluster;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.crd.KvCluster;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.PodLayout;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.operator.resources.ManualChanges;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.operator.resources.ObjectDiff;
import io.kvcluster.operator.resources.Owner;
import java.net.HttpURLConnection;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Creates and updates the cluster's objects. It never takes over an object from another owner; a name conflict becomes
 * a wait.
 */
final class ObjectWriter {
    /**
     * A resourceVersion that none of these objects has, so an apply with it either creates the object or conflicts. A
     * plain create would own its fields permanently, and later applies could not remove them.
     */
    private static final String CREATE_ONLY_VERSION = "1";
    /** A separate field manager for labels, so that applying only labels does not remove other applied fields. */
    private static final String LABEL_FIELD_MANAGER = Labels.MANAGER + "-labels";

    private final KubernetesClient client;
    private final DecisionRecorder decisions;

    ObjectWriter(KubernetesClient client, DecisionRecorder decisions) {
        this.client = client;
        this.decisions = decisions;
    }

    /** @param running number of pods of a StatefulSet that already exist, counted from ordinal 0 */
    List<Wait> create(KvCluster cluster, HasMetadata desired, int running) {
        Optional<Wait> claim = foreignClaim(cluster, desired, running);
        if (claim.isPresent()) {
            return List.of(claim.get());
        }
        HasMetadata first = Serialization.clone(desired);
        first.getMetadata().setResourceVersion(CREATE_ONLY_VERSION);
        try {
            write(cluster, first);
            if (wasCreatedBefore(cluster, desired)) {
                decisions.reverted(cluster, ManualChanges.recreated(cluster, desired));
            }
            return List.of();
        } catch (KubernetesClientException e) {
            return handleCreateFailure(cluster, desired, e);
        }
    }

    /** The operator itself deletes only StatefulSets, and creates the other objects before the first ring or for a new spec. */
    private static boolean wasCreatedBefore(KvCluster cluster, HasMetadata object) {
        KvClusterStatus status = cluster.getStatus();
        return !(object instanceof StatefulSet)
                && status != null
                && status.ring() != null
                && Objects.equals(
                        status.observedGeneration(), cluster.getMetadata().getGeneration())
                && status.blockedBy().stream()
                        .noneMatch(wait ->
                                Set.of("CreatedFailed", Check.NAME_TAKEN.text()).contains(wait.check()));
    }

    /** Applies an update. The UID in {@code desired} restricts it to the observed object. */
    void apply(KvCluster cluster, HasMetadata desired) {
        write(cluster, withoutMaxUnavailable(desired));
    }

    private HasMetadata withoutMaxUnavailable(HasMetadata desired) {
        return desired instanceof PodDisruptionBudget budget
                ? removeExcluded(
                        desired,
                        "maxUnavailable",
                        "minAvailable",
                        budget.getSpec().getMinAvailable().getIntVal())
                : desired;
    }

    /** Reapplies an object, and reports the fields that this restored. The others were changed by admission control, or added. */
    void revert(KvCluster cluster, HasMetadata desired, List<String> paths) {
        HasMetadata sent = withoutMaxUnavailable(desired);
        if (desired instanceof Service service
                && paths.contains(".spec.type")
                && !service.getSpec().getType().equals("LoadBalancer")) {
            sent = removeExcluded(
                    desired,
                    "loadBalancerSourceRanges",
                    "type",
                    service.getSpec().getType());
        }
        HasMetadata response = serverSideApply(sent);
        List<String> restored = new ArrayList<>(paths);
        restored.removeAll(ObjectDiff.all(desired, response));
        if (!restored.isEmpty()) {
            decisions.reverted(
                    cluster,
                    ManualChanges.reverted(
                            cluster, desired.getKind(), desired.getMetadata().getName(), restored));
        }
        acceptAdmissionChanges(cluster, sent, response); // last, because this second write can conflict
    }

    /**
     * Sets a field of the spec and removes one that it excludes. Server-side apply would keep the latter, because another manager owns
     * it. Returns the desired object without its resource version, because a controller may update the status right after this write.
     */
    private HasMetadata removeExcluded(HasMetadata desired, String excluded, String field, Object value) {
        Map<String, @Nullable Object> spec = new LinkedHashMap<>();
        spec.put(excluded, null);
        spec.put(field, value);
        mergePatch(desired, Map.of("metadata", preconditions(desired), "spec", spec));
        HasMetadata next = Serialization.clone(desired);
        next.getMetadata().setResourceVersion(null);
        return next;
    }

    void updateMetadata(KvCluster cluster, Step.UpdateMetadata update) {
        HasMetadata observed = update.observed();
        ObjectMeta before = observed.getMetadata();
        ObjectMeta after = update.metadata();
        HasMetadata response;
        if (observed instanceof ConfigMap map) {
            response = client.resource(
                            new ConfigMapBuilder(map).withMetadata(after).build())
                    .update();
        } else {
            Map<String, Object> metadata = preconditions(observed);
            metadata.put("labels", changes(before.getLabels(), after.getLabels()));
            metadata.put("annotations", changes(before.getAnnotations(), after.getAnnotations()));
            response = mergePatch(observed, Map.of("metadata", metadata));
        }
        update.entries()
                .changedIn(before)
                .filter(_ -> update.entries().areCurrentIn(response.getMetadata()))
                .ifPresent(path -> decisions.reverted(
                        cluster, ManualChanges.reverted(cluster, observed.getKind(), before.getName(), List.of(path))));
    }

    /** Returns a merge patch, in which null removes an entry. */
    private static Map<String, @Nullable String> changes(
            @Nullable Map<String, String> before, Map<String, String> after) {
        Map<String, @Nullable String> patch = new TreeMap<>();
        if (before != null) {
            before.keySet().forEach(key -> patch.put(key, null));
        }
        patch.putAll(after);
        return patch;
    }

    private static Map<String, Object> preconditions(HasMetadata object) {
        Map<String, Object> metadata = new LinkedHashMap<>();
        Optional.ofNullable(object.getMetadata().getUid()).ifPresent(uid -> metadata.put("uid", uid));
        Optional.ofNullable(object.getMetadata().getResourceVersion())
                .ifPresent(version -> metadata.put("resourceVersion", version));
        return metadata;
    }

    private HasMetadata mergePatch(HasMetadata object, Map<String, Object> patch) {
        return client.resource(object).patch(PatchContext.of(PatchType.JSON_MERGE), Serialization.asJson(patch));
    }

    List<Wait> createConfigMap(KvCluster cluster, ConfigMap skeleton) {
        try {
            client.resource(skeleton).create();
            return List.of();
        } catch (KubernetesClientException e) {
            return handleCreateFailure(cluster, skeleton, e);
        }
    }

    private void write(KvCluster cluster, HasMetadata desired) {
        acceptAdmissionChanges(cluster, desired, serverSideApply(desired));
    }

    private void acceptAdmissionChanges(KvCluster cluster, HasMetadata desired, HasMetadata response) {
        ObjectDiff.byAdmission(desired, response).ifPresent(path -> {
            HasMetadata marked = ObjectDiff.withAdmissionMark(desired, response);
            marked.getMetadata().setUid(response.getMetadata().getUid());
            marked.getMetadata().setResourceVersion(response.getMetadata().getResourceVersion());
            serverSideApply(marked);
            decisions.changedByAdmission(cluster, desired, path);
        });
    }

    private HasMetadata serverSideApply(HasMetadata desired) {
        return client.resource(desired)
                .fieldManager(Labels.MANAGER)
                .forceConflicts()
                .serverSideApply();
    }

    /**
     * Handles a failed create: returns a wait if another owner has the name.
     *
     * @throws KubernetesClientException the original exception in all other cases, for example if the cache was stale
     */
    private List<Wait> handleCreateFailure(KvCluster cluster, HasMetadata desired, KubernetesClientException e) {
        if (e.getCode() != HttpURLConnection.HTTP_CONFLICT) {
            throw e;
        }
        Optional<? extends HasMetadata> found = client
                .resources(desired.getClass())
                .inNamespace(desired.getMetadata().getNamespace())
                .withField("metadata.name", desired.getMetadata().getName())
                .list()
                .getItems()
                .stream()
                .findFirst();
        if (found.isEmpty()) {
            throw e;
        }
        if (!Owner.isOurs(cluster, found.get())) {
            return List.of(NameConflict.waitFor(cluster, found.get()));
        }
        if (!isLabelled(cluster, found.get())) {
            label(found.get(), desired.getMetadata().getLabels());
            decisions.labelsRestored(cluster, found.get());
        }
        throw e;
    }

    private static boolean isLabelled(HasMetadata cluster, HasMetadata found) {
        Map<String, String> labels = found.getMetadata().getLabels();
        return labels != null && cluster.getMetadata().getName().equals(labels.get(Labels.CLUSTER));
    }

    /** Restores the labels that informers and list queries select on. */
    private void label(HasMetadata found, Map<String, String> labels) {
        if (found instanceof ConfigMap map) {
            client.resource(new ConfigMapBuilder(map)
                            .editMetadata()
                            .addToLabels(labels)
                            .endMetadata()
                            .build())
                    .update();
            return;
        }
        Map<String, Object> alone = Map.of(
                "apiVersion",
                found.getApiVersion(),
                "kind",
                found.getKind(),
                "metadata",
                new ObjectMetaBuilder()
                        .withName(found.getMetadata().getName())
                        .withNamespace(found.getMetadata().getNamespace())
                        .withUid(found.getMetadata().getUid())
                        .withLabels(labels)
                        .build());
        client.resource(Serialization.unmarshal(Serialization.asJson(alone), found.getClass()))
                .fieldManager(LABEL_FIELD_MANAGER)
                .forceConflicts()
                .serverSideApply();
    }

    /** Returns a wait for the first PVC that a new pod would bind by name although it lacks the cluster label. */
    private Optional<Wait> foreignClaim(KvCluster cluster, HasMetadata desired, int running) {
        if (!(desired instanceof StatefulSet set)) {
            return Optional.empty();
        }
        String name = set.getMetadata().getName();
        return client
                .resources(PersistentVolumeClaim.class)
                .inNamespace(set.getMetadata().getNamespace())
                .withoutLabel(Labels.CLUSTER)
                .list()
                .getItems()
                .stream()
                .filter(claim -> Names.isPodOf(claim.getMetadata().getName(), Names.claim(name)))
                .filter(claim -> {
                    int ordinal = PodLayout.ordinal(claim.getMetadata().getName());
                    return ordinal >= running && ordinal < set.getSpec().getReplicas();
                })
                .findFirst()
                .map(claim -> NameConflict.waitFor(cluster, claim));
    }
}
