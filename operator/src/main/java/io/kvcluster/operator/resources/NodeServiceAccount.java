package io.kvcluster.operator.resources;

import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.kvcluster.crd.KvCluster;

/** Builds a ServiceAccount without permissions or a mounted token. Storage nodes never call the Kubernetes API. */
public final class NodeServiceAccount {
    private NodeServiceAccount() {}

    public static ServiceAccount desired(KvCluster cluster) {
        return new ServiceAccountBuilder()
                .withMetadata(Metadata.owned(
                        cluster, Names.serviceAccount(cluster.getMetadata().getName())))
                .withAutomountServiceAccountToken(false)
                .build();
    }
}
