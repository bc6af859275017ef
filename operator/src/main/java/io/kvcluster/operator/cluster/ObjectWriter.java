package io.kvcluster.operator.cluster;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.crd.KvCluster;
import io.kvcluster.operator.observation.Shape;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.Difference;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.operator.resources.Owner;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Writes the objects of a cluster: creates missing ones, and applies the cluster's own. It never takes an object from another
 * owner; a taken name becomes a wait.
 */
final class ObjectWriter {
    /**
     * No object ever has this version, so an apply that names it creates the object or conflicts with a present one. A plain create
     * would own its fields for ever: later applies could not remove them.
     */
    private static final String NOT_THERE = "1";
    /** The field manager of labels alone, so that writing them does not take back other applied fields. */
    private static final String LABELLER = Labels.MANAGER + "-labels";

    private final KubernetesClient client;
    private final Decisions decisions;

    ObjectWriter(KubernetesClient client, Decisions decisions) {
        this.client = client;
        this.decisions = decisions;
    }

    /** @param running pods of a StatefulSet that are there already, the lowest ordinals */
    List<Wait> create(KvCluster cluster, HasMetadata desired, int running) {
        Optional<Wait> claim = foreignClaim(cluster, desired, running);
        if (claim.isPresent()) {
            return List.of(claim.get());
        }
        HasMetadata first = Serialization.clone(desired);
        first.getMetadata().setResourceVersion(NOT_THERE);
        try {
            write(cluster, first);
            return List.of();
        } catch (KubernetesClientException e) {
            return taken(cluster, desired, e);
        }
    }

    /** Applies the observed object: it carries its uid. */
    void apply(KvCluster cluster, HasMetadata desired) {
        if (desired instanceof PodDisruptionBudget budget) {
            removeMaxUnavailable(budget);
        }
        write(cluster, desired);
    }

    /** The two limits are mutually exclusive, and server-side apply does not remove a field that another manager owns. */
    private void removeMaxUnavailable(PodDisruptionBudget desired) {
        String patch = "{\"metadata\":{\"uid\":\"%s\"},\"spec\":{\"maxUnavailable\":null,\"minAvailable\":%d}}"
                .formatted(
                        desired.getMetadata().getUid(),
                        desired.getSpec().getMinAvailable().getIntVal());
        client.resource(desired).patch(PatchContext.of(PatchType.JSON_MERGE), patch);
    }

    List<Wait> createRingMap(KvCluster cluster, ConfigMap skeleton) {
        try {
            client.resource(skeleton).create();
            return List.of();
        } catch (KubernetesClientException e) {
            return taken(cluster, skeleton, e);
        }
    }

    private void write(KvCluster cluster, HasMetadata desired) {
        HasMetadata answer = serverSideApply(desired);
        Difference.byAdmission(desired, answer).ifPresent(path -> {
            HasMetadata marked = Difference.admitted(desired, answer);
            marked.getMetadata().setUid(answer.getMetadata().getUid());
            marked.getMetadata().setResourceVersion(answer.getMetadata().getResourceVersion());
            serverSideApply(marked);
            decisions.admitted(cluster, desired, path);
        });
    }

    private HasMetadata serverSideApply(HasMetadata desired) {
        return client.resource(desired)
                .fieldManager(Labels.MANAGER)
                .forceConflicts()
                .serverSideApply();
    }

    /** @throws KubernetesClientException the same, when the name is not taken: the caches did not show the object yet */
    private List<Wait> taken(KvCluster cluster, HasMetadata desired, KubernetesClientException e) {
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
            return List.of(NameTaken.by(cluster, found.get()));
        }
        if (!isLabelled(cluster, found.get())) {
            label(found.get(), desired.getMetadata().getLabels());
            decisions.labelled(cluster, found.get());
        }
        throw e;
    }

    private static boolean isLabelled(HasMetadata cluster, HasMetadata found) {
        Map<String, String> labels = found.getMetadata().getLabels();
        return labels != null && cluster.getMetadata().getName().equals(labels.get(Labels.CLUSTER));
    }

    /** Caches and queries find the object by these labels. */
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
                .fieldManager(LABELLER)
                .forceConflicts()
                .serverSideApply();
    }

    /** The first claim without the cluster's label that pods of the StatefulSet would use, by its name alone. */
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
                    int ordinal = Shape.ordinal(claim.getMetadata().getName());
                    return ordinal >= running && ordinal < set.getSpec().getReplicas();
                })
                .findFirst()
                .map(claim -> NameTaken.by(cluster, claim));
    }
}
