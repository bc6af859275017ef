package io.kvcluster.operator.backup;

import io.kvcluster.crd.KvBackup;
import io.kvcluster.operator.resources.ClusterKey;
import java.util.List;

/** The result of listing the KvBackups of a namespace. */
sealed interface Listing {
    record Listed(List<KvBackup> backups) implements Listing {}

    /** The CRD is not installed, so no KvBackup exists. */
    record NoDefinition() implements Listing {}

    /** KvBackups may exist. */
    record Failed(String why) implements Listing {}

    /** Returns the known backups of a cluster, oldest first. */
    default List<Request> of(ClusterKey cluster) {
        return this instanceof Listed(List<KvBackup> all)
                ? all.stream()
                        .map(Request::new)
                        .filter(backup -> backup.cluster().equals(cluster))
                        .sorted(Request.OLDEST_FIRST)
                        .toList()
                : List.of();
    }

    /** <b>Must:</b> without a list, assume that a backup is running. Otherwise retention could delete its objects. */
    default boolean mayHaveRunningBackup(ClusterKey cluster) {
        return this instanceof Failed
                || of(cluster).stream().anyMatch(backup -> !backup.state().isFinished());
    }
}
