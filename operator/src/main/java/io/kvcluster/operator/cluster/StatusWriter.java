package io.kvcluster.operator.cluster;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.PrimaryUpdateAndCacheUtils;
import io.kvcluster.crd.KvCluster;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.operator.definition.InstalledCrd;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Wait;
import java.util.List;
import java.util.Optional;

/**
 * Writes the status if it changed, omitting fields that the installed CRD lacks. Caches the result so that the next
 * reconciliation sees it even if the informer lags.
 */
final class StatusWriter {
    private static final int FIELD_NOT_DECLARED = 500;

    private final InstalledCrd definition;

    StatusWriter(InstalledCrd definition) {
        this.definition = definition;
    }

    /** Returns a warning if the installed CRD lacks fields that this release uses. */
    Optional<Wait> outdatedCrdWarning() {
        List<String> lacking = definition.missingFields();
        return lacking.isEmpty()
                ? Optional.empty()
                : Optional.of(new Wait(
                        Check.OLDER_DEFINITION,
                        "CustomResourceDefinition/" + InstalledCrd.NAME,
                        "the installed CRD is older than the operator and lacks " + String.join(", ", lacking)
                                + "; these fields are ignored and not shown",
                        InstalledCrd.REMEDY));
    }

    /** Returns whether the cluster already has this status. */
    boolean isCurrent(KvCluster cluster, KvClusterStatus status) {
        return definition.isSame(status, cluster.getStatus());
    }

    void write(KvCluster cluster, KvClusterStatus status, Context<KvCluster> context) {
        if (isCurrent(cluster, status)) {
            return;
        }
        KvCluster response = new KvCluster();
        response.getMetadata().setName(cluster.getMetadata().getName());
        response.getMetadata().setNamespace(cluster.getMetadata().getNamespace());
        response.setStatus(status);
        PrimaryUpdateAndCacheUtils.updateAndCacheResource(
                cluster, context, _ -> response, fresh -> apply(fresh, context));
    }

    private KvCluster apply(KvCluster response, Context<KvCluster> context) {
        PatchContext how = new PatchContext.Builder()
                .withForce(true)
                .withFieldManager(context.getControllerConfiguration().fieldManager())
                .withPatchType(PatchType.SERVER_SIDE_APPLY)
                .build();
        GenericKubernetesResource known = definition.withDeclaredFields(response);
        try {
            GenericKubernetesResource written =
                    context.getClient().resource(known).subresource("status").patch(how);
            return Serialization.unmarshal(Serialization.asJson(written), KvCluster.class);
        } catch (KubernetesClientException e) {
            if (e.getCode() == FIELD_NOT_DECLARED) {
                definition.refresh();
            }
            throw e;
        }
    }
}
