package io.kvcluster.node.backup;

import io.kvcluster.node.seams.Archive;
import io.kvcluster.proto.backup.CompletedBackup;
import java.util.List;

/**
 * A backup that was read back and checked.
 *
 * @param expiresMillis 0 if it never expires
 * @param objects all objects that the plan needs
 */
record BackupManifest(
        long expiresMillis, RestorePlan plan, long records, int sampledKeys, List<Archive.Entry> objects) {
    CompletedBackup summary() {
        return CompletedBackup.newBuilder()
                .setTimeMillis(plan.completeUntilMillis())
                .setBytes(plan.bytes())
                .setRecords(records)
                .setSampledKeys(sampledKeys)
                .build();
    }
}
