package io.kvcluster.node.archive.s3;

import io.kvcluster.node.seams.ArchiveBusyException;
import io.kvcluster.node.seams.ArchiveDeniedException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.file.NoSuchFileException;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.core.exception.RetryableException;

/**
 * Turns an exception of the SDK into an error that names the cause and the remedy.
 *
 * <p>The messages appear in logs and in the KvCluster's status. A server's response can repeat the credentials, so its
 * text is redacted and the SDK's exception is not kept as the cause.
 */
record S3Failure(S3Bucket bucket, S3Action action, String name, AwsCredentials credentials) {
    private static final int MAX_QUOTED_CHARS = 300;
    private static final int MAX_CAUSES = 16;
    private static final String CHECK_ENDPOINT = "Check s3.endpoint and s3.pathStyle";

    /** The default chain lists the failure of every provider. These two serve workload identity. */
    private static final Pattern PROVIDER_FAILURE = Pattern.compile(
            "(?:WebIdentityTokenFile|Container)CredentialsProvider\\(\\): (.*?)(?=, \\w+Provider\\(|]$)");

    static ArchiveDeniedException noCredentials(S3Bucket bucket, RuntimeException failure) {
        String text = String.valueOf(failure.getMessage());
        String reasons = PROVIDER_FAILURE
                .matcher(text)
                .results()
                .map(found -> shorten(found.group(1)))
                .collect(Collectors.joining("; "));
        return new ArchiveDeniedException("the pod has no credentials for " + bucket.url("")
                + ". Set s3.secretName, or configure workload identity with s3.serviceAccountAnnotations ("
                + (reasons.isEmpty() ? shorten(text) : reasons) + ")");
    }

    /** For a successful response that is not what S3 would send. */
    static IOException notS3(S3Bucket bucket, S3Action action, String name, String observation) {
        return new IOException("cannot " + action.verb + " " + bucket.url(name) + ": the response of " + bucket.server()
                + " " + observation + ". " + CHECK_ENDPOINT);
    }

    IOException explain(RuntimeException failure) {
        return failure instanceof AwsServiceException response && response.awsErrorDetails() != null
                ? explainResponse(response.statusCode(), response.awsErrorDetails())
                : explainNoResponse(failure);
    }

    private IOException explainResponse(int status, AwsErrorDetails details) {
        String code = Objects.requireNonNullElse(details.errorCode(), "");
        String response = quote(("HTTP " + status + " " + code).strip()
                + (details.errorMessage() == null ? "" : ": " + details.errorMessage()));
        String region = details.sdkHttpResponse()
                .firstMatchingHeader("x-amz-bucket-region")
                .orElse(bucket.region());
        if (!region.equals(bucket.region()) && (status == 301 || status == 307 || status == 400)) {
            return failed("the bucket is in the region " + quote(region) + ", not in " + bucket.region()
                    + ". Correct s3.region");
        }
        return switch (code) {
            case "NoSuchKey" ->
                action == S3Action.GET || action == S3Action.DELETE
                        ? new NoSuchFileException(bucket.url(name))
                        : unexpected(response);
            case "NoSuchBucket" ->
                failed("the bucket does not exist at " + bucket.server() + ". Create it, or correct s3.bucket");
            case "InvalidAccessKeyId" ->
                denied("the server does not know the access key. " + correct("accessKeyId or AWS_ACCESS_KEY_ID"));
            case "SignatureDoesNotMatch" ->
                denied("the secret key does not match the access key. "
                        + correct("secretAccessKey or AWS_SECRET_ACCESS_KEY"));
            case "ExpiredToken", "InvalidToken", "TokenRefreshRequired" ->
                denied("the credentials have expired or are invalid (" + response + "). Renew them");
            case "InvalidTokenId" ->
                denied("the session token is missing or invalid (" + response + "). "
                        + correct("sessionToken or AWS_SESSION_TOKEN"));
            case "RequestTimeTooSkewed" ->
                failed("the clocks of this machine and the server differ too much. Synchronize them");
            case "PermanentRedirect",
                    "AuthorizationHeaderMalformed",
                    "IllegalLocationConstraintException",
                    "InvalidRegion" ->
                failed("the server rejects the region " + bucket.region() + " (" + response + "). Correct s3.region");
            default -> explainStatus(status, code, response);
        };
    }

    private IOException explainStatus(int status, String code, String response) {
        if (status == 401 || status == 403) {
            return denied(
                    "access is denied (" + response + "). Check the credentials, and allow them " + action.permission);
        }
        if (status == 507 || code.contains("Quota")) {
            return failed("the bucket is full (" + response + "). Free some space or raise its quota");
        }
        if (status == 429 || status >= 500) {
            return busy(bucket.server() + " is overloaded or failing (" + response + "). Check the server");
        }
        return unexpected(response);
    }

    private IOException explainNoResponse(RuntimeException failure) {
        List<Throwable> causes = Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .toList();
        String detail = quote(Objects.requireNonNullElse(causes.getLast().getMessage(), "no details"));
        String server = bucket.server();
        if (has(causes, AbortedException.class)) {
            return new InterruptedIOException(message("the request was interrupted"));
        }
        if (has(causes, UnknownHostException.class)) {
            return refused("the host name of " + server + " cannot be resolved (" + detail
                    + "). Check s3.endpoint, s3.region, s3.pathStyle and DNS");
        }
        if (has(causes, ApiCallTimeoutException.class) || has(causes, SocketTimeoutException.class)) {
            return busy(
                    server
                            + " did not respond in time. Check the server, and that network policies and firewalls allow the connection");
        }
        if (has(causes, ConnectException.class) || has(causes, NoRouteToHostException.class)) {
            return refused("the connection to " + server + " failed (" + detail
                    + "). Check s3.endpoint and that the server is running");
        }
        if (has(causes, CertificateException.class)) {
            return failed("the certificate of " + server + " is not trusted (" + detail
                    + "). It must be valid for the host name, and a private issuer must be in the Secret's key ca.crt");
        }
        if (has(causes, SSLException.class)) {
            return refused("the TLS connection to " + server + " failed (" + detail
                    + "). Check the scheme and the port of s3.endpoint; a server without TLS needs http://");
        }
        String reason = "the request to " + server + " failed (" + detail + "). Check the server and s3.endpoint";
        return has(causes, IOException.class) || has(causes, RetryableException.class)
                ? refused(reason)
                : failed(reason);
    }

    private static boolean has(List<Throwable> causes, Class<? extends Throwable> type) {
        return causes.stream().anyMatch(type::isInstance);
    }

    private String correct(String key) {
        return bucket.credentialsDir() == null
                ? "Check the pod's workload identity"
                : "Correct " + key + " in the Secret";
    }

    private IOException unexpected(String response) {
        return failed(bucket.server() + " rejected the request (" + response + "). " + CHECK_ENDPOINT);
    }

    private IOException failed(String reason) {
        return new IOException(message(reason));
    }

    private IOException busy(String reason) {
        return new ArchiveBusyException(message(reason), false);
    }

    private IOException refused(String reason) {
        return new ArchiveBusyException(message(reason), true);
    }

    private IOException denied(String reason) {
        return new ArchiveDeniedException(message(reason));
    }

    private String message(String reason) {
        return "cannot " + action.verb + " " + bucket.url(name) + ": " + reason;
    }

    private String quote(String text) {
        String redacted = credentials instanceof AwsSessionCredentials session
                ? text.replace(session.sessionToken(), "***")
                : text;
        return shorten(
                redacted.replace(credentials.secretAccessKey(), "***").replace(credentials.accessKeyId(), "***"));
    }

    private static String shorten(String text) {
        String line = text.replaceAll("\\s+", " ");
        return line.length() <= MAX_QUOTED_CHARS ? line : line.substring(0, MAX_QUOTED_CHARS) + "...";
    }
}
