package io.kvcluster.crd;

import org.jspecify.annotations.Nullable;

/** The location of an archive. A valid spec sets exactly one of the two. */
public interface ArchiveLocation {
    @Nullable S3Location s3();

    @Nullable VolumeLocation volume();
}
