package io.kvcluster.operator.backup;

import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvcluster.crd.KvBackup;
import io.kvcluster.crd.KvBackupStatus;
import io.kvcluster.crd.KvCluster;
import io.kvcluster.operator.resources.ApiErrors;
import io.kvcluster.operator.resources.ClusterKey;
import java.net.HttpURLConnection;

/** {@link BackupStore} on a Kubernetes client. */
record ApiBackupStore(KubernetesClient client) implements BackupStore {
    @Override
    public Listing list(String namespace) {
        try {
            return new Listing.Listed(client.resources(KvBackup.class)
                    .inNamespace(namespace)
                    .list()
                    .getItems());
        } catch (KubernetesClientException e) {
            return failure(e);
        }
    }

    static Listing failure(KubernetesClientException e) {
        return e.getCode() == HttpURLConnection.HTTP_NOT_FOUND
                ? new Listing.NoDefinition()
                : new Listing.Failed(ApiErrors.describe(e));
    }

    @Override
    public boolean clusterExists(ClusterKey cluster) {
        return client.resources(KvCluster.class)
                        .inNamespace(cluster.namespace())
                        .withName(cluster.name())
                        .get()
                != null;
    }

    @Override
    public void create(KvBackup backup) {
        try {
            client.resource(backup).create();
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_CONFLICT) {
                throw e;
            }
        }
    }

    @Override
    public void updateStatus(KvBackup backup, KvBackupStatus status) {
        KvBackup updated = new KvBackup();
        updated.setMetadata(backup.getMetadata());
        updated.setSpec(backup.getSpec());
        updated.setStatus(status);
        client.resource(updated).updateStatus();
    }

    @Override
    public void delete(KvBackup backup) {
        ObjectMeta metadata = backup.getMetadata();
        client.raw(
                "/apis/" + backup.getApiVersion() + "/namespaces/" + metadata.getNamespace() + "/" + backup.getPlural()
                        + "/" + metadata.getName(),
                "DELETE",
                new DeleteOptionsBuilder()
                        .withNewPreconditions(metadata.getResourceVersion(), metadata.getUid())
                        .build());
    }
}
