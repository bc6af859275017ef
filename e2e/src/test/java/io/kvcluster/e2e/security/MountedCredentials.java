package io.kvcluster.e2e.security;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.kvcluster.e2e.cluster.CredentialsFiles;
import io.kvcluster.security.Token;
import java.nio.file.Path;

/** A credentials directory that follows the ConfigMap NAME-trust, like a volume of a client's pod. */
final class MountedCredentials implements AutoCloseable {
    private final Path directory;
    private final Token token;
    private final SharedIndexInformer<ConfigMap> informer;

    MountedCredentials(SecuredCluster secured, Token token, Path directory) {
        this.directory = CredentialsFiles.write(secured.credentials(token), directory);
        this.token = token;
        this.informer = secured.trustMap().inform(new ResourceEventHandler<>() {
            @Override
            public void onAdd(ConfigMap trust) {
                update(trust);
            }

            @Override
            public void onUpdate(ConfigMap before, ConfigMap trust) {
                update(trust);
            }

            @Override
            public void onDelete(ConfigMap trust, boolean finalStateUnknown) {
                // A mounted volume keeps its files.
            }
        });
    }

    Path directory() {
        return directory;
    }

    private void update(ConfigMap trust) {
        CredentialsFiles.write(SecuredCluster.withToken(CredentialsFiles.parse(trust.getData()), token), directory);
    }

    @Override
    public void close() {
        informer.close();
    }
}
