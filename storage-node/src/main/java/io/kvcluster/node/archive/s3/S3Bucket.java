package io.kvcluster.node.archive.s3;

import java.net.URI;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The address of an archive on S3. It contains no credentials and may be logged.
 *
 * @param prefix the archive's folder in the bucket, without a leading or trailing slash; may be empty
 * @param endpoint null for Amazon S3
 * @param pathStyle whether the bucket's name is part of the URL's path instead of its host name
 * @param credentialsDir the mounted Secret; null for the SDK's default credential chain
 */
public record S3Bucket(
        String name,
        String prefix,
        String region,
        @Nullable URI endpoint,
        boolean pathStyle,
        @Nullable Path credentialsDir) {
    String key(String objectName) {
        return prefix.isEmpty() ? objectName : prefix + "/" + objectName;
    }

    String url(String objectName) {
        return "s3://" + name + "/" + key(objectName);
    }

    String server() {
        return endpoint == null ? "Amazon S3 in " + region : endpoint.toString();
    }
}
