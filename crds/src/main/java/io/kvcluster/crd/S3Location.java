package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An archive in an S3-compatible bucket. */
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonIgnoreProperties(ignoreUnknown = true)
public record S3Location(
        @JsonPropertyDescription(
                "Name or s3:// URL of the bucket. It must exist. A path after the name comes before prefix.")
        @Required
        @Size(min = 3, max = 512) @TextFormat(regex = S3Location.BUCKET, mustBe = S3Location.BUCKET_RULE)
        String bucket,

        @JsonPropertyDescription(
                "Key prefix of the archive, such as prod or backups/prod. Leading and trailing slashes are ignored. Several clusters can share a prefix. Defaults to the root of the bucket.")
        @Nullable @Size(min = 1, max = 512) @TextFormat(regex = S3Location.PREFIX, mustBe = S3Location.PREFIX_RULE)
        String prefix,

        @JsonPropertyDescription("Region of the bucket, such as eu-central-1.")
        @Nullable @Size(min = 1, max = 63) @TextFormat(
                regex = "^[A-Za-z0-9][-A-Za-z0-9_]*$",
                mustBe = "a region name such as eu-central-1: letters, digits, hyphens and underscores")
        String region,

        @JsonPropertyDescription(
                "Name of a Secret in the cluster's namespace with the keys accessKeyId and secretAccessKey, and optionally sessionToken and ca.crt. The names AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_SESSION_TOKEN also work. The nodes reload it when it changes. If omitted, the nodes use workload identity.")
        @Nullable @Size(min = 1, max = 253) @TextFormat(
                regex = "^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$",
                mustBe = "a Secret name such as s3-keys: " + TextFormat.LOWER_CASE_NAME)
        String secretName,

        @JsonPropertyDescription(
                "URL of an S3-compatible server, such as https://minio.example.com:9000. Without a scheme, https is used. Defaults to Amazon S3. With an http URL, the operator sets the Warning condition.")
        @Nullable @Size(min = 1, max = 512) @TextFormat(regex = S3Location.ENDPOINT, mustBe = S3Location.ENDPOINT_RULE)
        String endpoint,

        @JsonPropertyDescription(
                "If true, the bucket name is part of the URL's path instead of its host name. Most self-hosted servers require this. Defaults to true only if endpoint is set.")
        @Nullable Boolean pathStyle,

        @JsonPropertyDescription(
                "Annotations for the ServiceAccount of the storage pods that configure workload identity, such as eks.amazonaws.com/role-arn.")
        @Nullable Map<String, String> serviceAccountAnnotations) {
    private static final String SEGMENT = "[.]*[^/.\\p{Z}\\p{Cc}]([^/\\p{Cc}]*[^/\\p{Z}\\p{Cc}])?";

    public static final String BUCKET = "^(s3://)?[A-Za-z0-9][-A-Za-z0-9._]{1,253}[A-Za-z0-9](/" + SEGMENT + ")*/?$";
    public static final String BUCKET_RULE =
            "a bucket such as kv-backups or s3://kv-backups/prod, whose name has 3 to 255 " + TextFormat.LABEL;

    public static final String PREFIX = "^/*(" + SEGMENT + "(/" + SEGMENT + ")*/*)?$";
    public static final String PREFIX_RULE =
            "a path such as backups/prod, in which no part is empty, has only dots, has control characters, or starts or ends with a space";

    public static final String ENDPOINT =
            "^(https?://[^\\s/@?#$]+|([A-Za-z0-9][-A-Za-z0-9.]*|\\[[0-9A-Fa-f:.]+\\])(:[0-9]+)?)(/[^\\s?#$]*)?$";
    public static final String ENDPOINT_RULE =
            "an http or https URL without credentials or a query, such as https://minio.example.com:9000";

    public String bucketName() {
        return bucket.replaceFirst("^s3://", "").replaceFirst("/.*", "");
    }

    /**
     * Returns the path in {@code bucket}, followed by {@code prefix}. A trailing slash stays: the nodes ignore it, and
     * removing it would restart existing pods.
     */
    public String keyPrefix() {
        String path = bucket.replaceFirst("^(s3://)?[^/]*", "") + "/" + (prefix == null ? "" : prefix);
        return path.replaceAll("/+", "/").substring(1);
    }

    public Optional<String> endpointUrl() {
        return Optional.ofNullable(endpoint).map(text -> text.matches("https?://.*") ? text : "https://" + text);
    }

    public boolean pathStyleOrDefault() {
        return pathStyle == null ? endpoint != null : pathStyle;
    }
}
