package io.kvcluster.client.cli.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.client.cli.kubernetes.KubernetesApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that locate an archive without a KvCluster. */
final class ArchiveOptions {
    @Option(
            names = "--directory",
            paramLabel = "DIR",
            description = "Local mode only: the directory that contains the archive.")
    private @Nullable Path directory;

    @Option(names = "--volume", paramLabel = "PVC", description = "The PVC that contains the archive.")
    private @Nullable String volume;

    @Option(names = "--s3-bucket", paramLabel = "NAME", description = "The S3 bucket that contains the archive.")
    private @Nullable String bucket;

    @Option(names = "--s3-prefix", paramLabel = "PREFIX", description = "The archive's prefix in the bucket.")
    private @Nullable String prefix;

    @Option(names = "--s3-region", paramLabel = "REGION", description = "The bucket's region.")
    private @Nullable String region;

    @Option(names = "--s3-endpoint", paramLabel = "URL", description = "The URL of a server other than Amazon S3.")
    private @Nullable String endpoint;

    @Option(
            names = "--s3-path-style",
            description = "Put the bucket's name in the URL's path instead of its host name.")
    private boolean pathStyle;

    @Option(
            names = "--s3-secret",
            paramLabel = "NAME",
            description =
                    "The Secret with accessKeyId and secretAccessKey, or AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. For workload identity, use --file instead.")
    private @Nullable String secret;

    void validate() {
        if (directory != null ? volume != null || bucket != null : volume != null && bucket != null) {
            throw new IllegalArgumentException("only one of --directory, --volume and --s3-bucket may be set");
        }
        if (bucket == null && (pathStyle || prefix != null || region != null || endpoint != null || secret != null)) {
            throw new IllegalArgumentException("the --s3 options require --s3-bucket");
        }
    }

    /**
     * Returns an object with the field {@code s3} or {@code volume}, or empty if no option is set.
     *
     * @param toCreate receives the objects that the location needs
     */
    Optional<ObjectNode> location(KubernetesApi api, List<ObjectNode> toCreate)
            throws IOException, InterruptedException {
        ObjectNode location = Output.object();
        if (directory != null) {
            HostDirectory archive = HostDirectory.of(api, directory);
            if (!Files.isDirectory(archive.path())) {
                throw new IllegalArgumentException(
                        "--directory is '" + directory + "', but must be an existing directory");
            }
            location.putObject("volume").put("claimName", archive.claim(toCreate));
        } else if (volume != null) {
            location.putObject("volume").put("claimName", volume);
        } else if (bucket != null) {
            ObjectNode s3 = location.putObject("s3")
                    .put("bucket", bucket)
                    .put("prefix", prefix)
                    .put("region", region)
                    .put("endpoint", endpoint)
                    .put("secretName", secret);
            if (pathStyle) {
                s3.put("pathStyle", true);
            }
            s3.removeNulls();
        }
        return location.isEmpty() ? Optional.empty() : Optional.of(location);
    }
}
