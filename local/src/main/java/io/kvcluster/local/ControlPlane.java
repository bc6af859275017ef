package io.kvcluster.local;

import io.kvcluster.kubeapi.http.ApiAccess;
import io.kvcluster.kubeapi.http.ApiServer;
import io.kvcluster.kubeapi.http.PodLogs;
import io.kvcluster.kubeapi.resource.Resources;
import io.kvcluster.kubeapi.store.ObjectStore;
import io.kvcluster.local.controllers.Controllers;
import io.kvcluster.security.Token;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Set;
import java.util.random.RandomGenerator;

/** The API server, its object store and the controllers, which start and stop together. */
record ControlPlane(ObjectStore store, Resources resources, ApiServer server, Controllers controllers)
        implements AutoCloseable {
    /** Scripts can follow the state of a cluster without the kubeconfig. */
    private static final Set<String> PUBLIC_RESOURCES =
            Set.of("kvclusters.kvcluster.io", "kvbackups.kvcluster.io", "pods", "services", "persistentvolumeclaims");

    /** @throws IOException if the port is in use or the object store cannot be read */
    static ControlPlane start(Path folder, int port, Token token, PodLogs logs, Clock clock) throws IOException {
        ObjectStore store = ObjectStore.open(folder.resolve("objects.journal"));
        try {
            Resources resources = new Resources(store, clock, RandomGenerator.getDefault());
            ApiServer server = ApiServer.start(
                    resources, logs, clock, port, ApiAccess.requiring(token.reveal(), PUBLIC_RESOURCES));
            return new ControlPlane(
                    store, resources, server, Controllers.start(resources, folder.resolve("volumes"), clock));
        } catch (IOException | RuntimeException e) {
            store.close();
            throw e;
        }
    }

    @Override
    public void close() throws IOException {
        controllers.close();
        server.close();
        store.close();
    }
}
