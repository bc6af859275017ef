package io.kvcluster.operator.backup;

import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvcluster.crd.KvBackup;
import io.kvcluster.crd.KvBackupStatus;
import io.kvcluster.operator.resources.ClusterKey;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** KvBackups in memory. */
final class FakeBackupStore implements BackupStore {
    final Map<String, KvBackup> backups = new TreeMap<>();
    /** Replaces the result of each listing. */
    @Nullable Listing listing;
    /** Thrown by each write. */
    @Nullable KubernetesClientException rejection;

    boolean clusterExists;
    int writes;

    private final InstantSource clock;

    FakeBackupStore(InstantSource clock) {
        this.clock = clock;
    }

    @Override
    public Listing list(String namespace) {
        return listing != null ? listing : new Listing.Listed(List.copyOf(backups.values()));
    }

    @Override
    public boolean clusterExists(ClusterKey cluster) {
        return clusterExists;
    }

    @Override
    public void create(KvBackup backup) {
        write();
        backup.getMetadata().setUid("uid-" + writes);
        backup.getMetadata()
                .setCreationTimestamp(
                        clock.instant().truncatedTo(ChronoUnit.SECONDS).toString());
        backups.putIfAbsent(backup.getMetadata().getName(), backup);
    }

    @Override
    public void updateStatus(KvBackup backup, KvBackupStatus status) {
        write();
        KvBackup updated = new KvBackup();
        updated.setMetadata(backup.getMetadata());
        updated.setSpec(backup.getSpec());
        updated.setStatus(status);
        backups.put(backup.getMetadata().getName(), updated);
    }

    @Override
    public void delete(KvBackup backup) {
        write();
        backups.remove(backup.getMetadata().getName());
    }

    private void write() {
        if (rejection != null) {
            throw rejection;
        }
        writes++;
    }
}
