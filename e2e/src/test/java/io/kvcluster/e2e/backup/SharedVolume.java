package io.kvcluster.e2e.backup;

import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.testbed.Target;
import java.util.Map;

/** A ReadWriteMany PVC for an archive, of the storage class {@code e2e.sharedStorageClass}. */
final class SharedVolume implements AutoCloseable {
    private static final String CLAIM = "archive";

    private final Target target;
    private final Resource<PersistentVolumeClaim> claim;

    SharedVolume(Target target) {
        this.target = target;
        this.claim = target.client()
                .persistentVolumeClaims()
                .inNamespace(target.namespace())
                .resource(new PersistentVolumeClaimBuilder()
                        .withNewMetadata()
                        .withName(CLAIM)
                        .endMetadata()
                        .withNewSpec()
                        .withAccessModes("ReadWriteMany")
                        .withStorageClassName(
                                Settings.text("sharedStorageClass").orElse(null))
                        .withNewResources()
                        .addToRequests("storage", new Quantity("1Gi"))
                        .endResources()
                        .endSpec()
                        .build());
        claim.create();
    }

    /** Returns the archive's fields of {@code spec.backup} and {@code spec.bootstrap.restore}. */
    Map<String, Object> location() {
        return Map.of("volume", Map.of("claimName", CLAIM));
    }

    /** The clusters that mount the volume must have been deleted. */
    @Override
    public void close() {
        claim.delete();
        await("the archive's PVC is gone")
                .atMost(target.patience())
                .pollInterval(Cluster.POLL)
                .until(() -> claim.get() == null);
    }
}
