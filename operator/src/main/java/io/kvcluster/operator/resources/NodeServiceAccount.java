package io.kvcluster.operator.resources;

import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.kvcluster.crd.KvCluster;
import java.util.Map;

/** Builds a ServiceAccount without permissions or a mounted token. Storage nodes never call the Kubernetes API. */
public final class NodeServiceAccount {
    private NodeServiceAccount() {}

    /** @param annotations configure workload identity for an archive */
    public static ServiceAccount desired(KvCluster cluster, Map<String, String> annotations) {
        return new ServiceAccountBuilder()
                .withMetadata(Metadata.owned(
                        cluster, Names.serviceAccount(cluster.getMetadata().getName())))
                .editMetadata()
                .addToAnnotations(annotations)
                .endMetadata()
                .withAutomountServiceAccountToken(false)
                .build();
    }
}
