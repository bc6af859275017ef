package io.kvcluster.operator.backup;

import io.kvcluster.crd.BackupStatus;
import io.kvcluster.operator.observation.Wait;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part of a cluster's status that concerns backups, schedules and retention.
 *
 * @param status the value of status.backup; null without spec.backup
 */
public record BackupReport(@Nullable BackupStatus status, List<Wait> warnings) {
    public BackupReport {
        warnings = List.copyOf(warnings);
    }
}
