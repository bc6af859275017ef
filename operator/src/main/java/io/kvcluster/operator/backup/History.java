package io.kvcluster.operator.backup;

import com.google.common.base.CharMatcher;
import com.google.common.hash.Hashing;
import io.kvcluster.crd.Backup;
import io.kvcluster.crd.BackupStatus;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.S3Location;
import io.kvcluster.crd.VolumeLocation;
import io.kvcluster.operator.observation.Observation;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * Identifies the data and the archive that a recovery window describes.
 *
 * <p><b>Must</b>: a window is not carried over to another cluster ID, recovery epoch or archive location.
 */
final class History {
    private History() {}

    /** Returns status.backup.history. A cluster whose ring is missing keeps the stored value. */
    static Optional<String> of(Observation observation) {
        return Optional.ofNullable(observation.spec().backup())
                .flatMap(archive -> observation
                        .ring()
                        .map(ring -> ring.clusterId() + "/" + ring.recoveryEpoch() + "/" + locationHash(archive))
                        .or(() -> stored(observation).map(BackupStatus::history)));
    }

    /** Returns the stored status.backup, without the recovery window of another history. */
    static BackupStatus storedStatus(Observation observation) {
        BackupStatus status = stored(observation).orElse(BackupStatus.EMPTY);
        return status.history() == null || of(observation).equals(Optional.of(status.history()))
                ? status
                : status.withWindow(null, List.of(), null).withRetention(null, null, status.retentionRequest());
    }

    private static Optional<BackupStatus> stored(Observation observation) {
        return Optional.ofNullable(observation.cluster().getStatus()).map(KvClusterStatus::backup);
    }

    private static String locationHash(Backup archive) {
        S3Location s3 = archive.s3();
        String location = s3 == null
                ? Optional.ofNullable(archive.volume())
                        .map(VolumeLocation::claimName)
                        .orElse("")
                : String.join(
                        " ",
                        s3.endpointUrl().orElse(""),
                        s3.bucketName(),
                        CharMatcher.is('/').trimTrailingFrom(s3.keyPrefix()));
        return Hashing.sha256()
                .hashString(location, StandardCharsets.UTF_8)
                .toString()
                .substring(0, 16);
    }
}
