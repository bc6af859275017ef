package io.kvcluster.node;

import io.kvcluster.node.membership.ClusterIdentity;
import io.kvcluster.node.storage.Store;
import java.io.IOException;

/** Exposes the store's identity to the membership package. Thread-safe. */
record DataDirectory(Store store) implements ClusterIdentity {
    @Override
    public String storeId() {
        return store.identity().storeIdText();
    }

    @Override
    public int incarnation() {
        return store.identity().incarnation();
    }

    @Override
    public String clusterId() {
        return store.identity().clusterId();
    }

    @Override
    public void adopt(String clusterId) throws IOException {
        store.adoptCluster(clusterId);
    }
}
