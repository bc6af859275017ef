package io.kvcluster.e2e.dashboards;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.testbed.Target;
import java.util.List;
import java.util.Map;

/** A one-member cluster with a KvBackup, without which the operator exports no backup metrics. */
final class BackedUpCluster implements AutoCloseable {
    private static final String NAME = "backed-up";
    private static final String OBJECTS = """
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: backed-up}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
            ---
            apiVersion: kvcluster.io/v1beta1
            kind: KvBackup
            metadata: {name: backed-up}
            spec: {cluster: backed-up}
            """;

    private final Target target;
    private final Cluster cluster;
    private final List<HasMetadata> objects;

    BackedUpCluster(Target target) {
        this.target = target;
        this.objects = target.client()
                .resourceList(OBJECTS)
                .inNamespace(target.namespace())
                .create();
        this.cluster = new Cluster(target, NAME);
        cluster.apply(Spec.single(target)
                .with("partitions", 8)
                .with("backup", Map.of("volume", Map.of("claimName", NAME), "rpo", "10s")));
    }

    void awaitBackup() {
        cluster.awaitStatus(
                "backed up",
                status -> status.backup() != null
                        && NAME.equals(status.backup().lastBackup())
                        && status.backup().earliestRecoveryTime() != null);
    }

    @Override
    public void close() {
        cluster.delete();
        cluster.awaitGone();
        target.client().resourceList(objects).delete();
    }
}
