package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An archive in an S3-compatible bucket. */
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonIgnoreProperties(ignoreUnknown = true)
public record S3Location(
        @JsonPropertyDescription("Name of the bucket. It must exist.")
        @Required
        @Size(min = 3, max = 63) @Pattern("^[a-z0-9][-a-z0-9.]*[a-z0-9]$") String bucket,

        @JsonPropertyDescription(
                "Key prefix of the archive, such as prod or backups/prod. Several clusters can share a prefix. Defaults to the root of the bucket.")
        @Nullable @Size(min = 1, max = 512) @Pattern("^[A-Za-z0-9_][-A-Za-z0-9_.=]*(/[A-Za-z0-9_][-A-Za-z0-9_.=]*)*/?$") String prefix,

        @JsonPropertyDescription("Region of the bucket, such as eu-central-1.")
        @Nullable @Size(min = 1, max = 63) @Pattern("^[A-Za-z0-9][-A-Za-z0-9_]*$") String region,

        @JsonPropertyDescription(
                "Name of a Secret in the cluster's namespace with the keys accessKeyId and secretAccessKey, and optionally ca.crt. The nodes reload it when it changes. If omitted, the nodes use workload identity.")
        @Nullable @Size(min = 1, max = 253) @Pattern("^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$") String secretName,

        @JsonPropertyDescription(
                "URL of an S3-compatible server, such as https://minio.example.com:9000. Defaults to Amazon S3. With an http URL, the operator sets the Warning condition.")
        @Nullable @Size(min = 1, max = 512) @Pattern("^https?://[^\\s/@?#$]+(/[^\\s?#$]*)?$") String endpoint,

        @JsonPropertyDescription(
                "If true, the bucket name is part of the URL's path instead of its host name. Most self-hosted servers require this. Defaults to true if endpoint is set, and to false otherwise.")
        @Nullable Boolean pathStyle,

        @JsonPropertyDescription(
                "Annotations for the ServiceAccount of the storage pods that configure workload identity, such as eks.amazonaws.com/role-arn.")
        @Nullable Map<String, String> serviceAccountAnnotations) {
    public boolean pathStyleOrDefault() {
        return pathStyle == null ? endpoint != null : pathStyle;
    }
}
