package io.kvcluster.operator.backup;

import io.kvcluster.crd.KvBackup;
import io.kvcluster.crd.KvBackupStatus;
import io.kvcluster.operator.resources.ClusterKey;

/** Access to the API server. Writes throw {@code KubernetesClientException}. Thread-safe. */
interface BackupStore {
    /** Lists the KvBackups of a namespace without a cache. */
    Listing list(String namespace);

    boolean clusterExists(ClusterKey cluster);

    /** Creates the backup unless its name exists. */
    void create(KvBackup backup);

    /** Fails with a conflict if the backup has changed since it was read. */
    void updateStatus(KvBackup backup, KvBackupStatus status);

    /** Fails with a conflict if the backup has changed since it was read. */
    void delete(KvBackup backup);
}
