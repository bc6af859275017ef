package io.kvcluster.node.config;

import io.kvcluster.node.archive.s3.S3Bucket;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the KV_BACKUP_S3_* or KV_RESTORE_S3_* variables. */
record S3Variables(Variables read, String group) {
    /** Wider than Amazon's rules, which old buckets and other servers do not follow. */
    private static final Pattern BUCKET = Pattern.compile("[A-Za-z0-9][-A-Za-z0-9._]{1,253}[A-Za-z0-9]");

    private static final Pattern REGION = Pattern.compile("[A-Za-z0-9][-A-Za-z0-9._]{0,62}");
    private static final int MAX_PREFIX_CHARS = 512;
    private static final int MAX_PORT = 65_535;

    /** The region of Amazon's global endpoint, which most compatible servers also expect. */
    private static final String DEFAULT_REGION = "us-east-1";

    Optional<S3Bucket> bucket() {
        String name = read.text(variable("BUCKET"), "");
        if (name.isEmpty()) {
            Stream.of("PREFIX", "REGION", "ENDPOINT", "PATH_STYLE", "CREDENTIALS_DIR")
                    .map(this::variable)
                    .filter(read::isSet)
                    .findFirst()
                    .ifPresent(
                            other -> read.reject(variable("BUCKET"), "it is required, because " + other + " is set"));
            return Optional.empty();
        }
        if (!BUCKET.matcher(name).matches()) {
            read.reject(
                    variable("BUCKET"),
                    "it must be a bucket name of 3 to 255 letters, digits, dots, hyphens and underscores");
        }
        URI endpoint = endpoint();
        return Optional.of(new S3Bucket(
                name,
                prefix(),
                region(),
                endpoint,
                read.flag(variable("PATH_STYLE"), endpoint != null),
                read.path(variable("CREDENTIALS_DIR"))));
    }

    private String variable(String suffix) {
        return group + "_S3_" + suffix;
    }

    private String prefix() {
        String prefix = read.text(variable("PREFIX"), "").replaceAll("^/+|/+$", "");
        boolean irregular =
                !prefix.isEmpty() && Stream.of("//", "/./", "/../").anyMatch(("/" + prefix + "/")::contains);
        if (irregular || prefix.length() > MAX_PREFIX_CHARS) {
            read.reject(
                    variable("PREFIX"),
                    "it must be a path of at most " + MAX_PREFIX_CHARS + " characters without empty, . or .. segments");
        }
        return prefix;
    }

    /** Workload identity sets AWS_REGION. The SDK's own lookup is not used, because it queries the machine's metadata. */
    private String region() {
        String variable = read.isSet(variable("REGION")) ? variable("REGION") : "AWS_REGION";
        String region = read.text(variable, DEFAULT_REGION);
        if (!REGION.matcher(region).matches()) {
            read.reject(variable, "it must be a region name such as eu-central-1");
        }
        return region;
    }

    private @Nullable URI endpoint() {
        String text = read.text(variable("ENDPOINT"), "");
        if (text.isEmpty()) {
            return null;
        }
        if (text.contains("@")) {
            read.rejectUnquoted(variable("ENDPOINT"), "it must not contain credentials");
            return null;
        }
        try {
            URI endpoint = new URI(text);
            if (("http".equals(endpoint.getScheme()) || "https".equals(endpoint.getScheme()))
                    && endpoint.getHost() != null
                    && endpoint.getPort() <= MAX_PORT
                    && endpoint.getQuery() == null
                    && endpoint.getFragment() == null) {
                return endpoint;
            }
        } catch (URISyntaxException _) {
            // reported below
        }
        read.reject(variable("ENDPOINT"), "it must be an http or https URL such as https://s3.example.com:9000");
        return null;
    }
}
