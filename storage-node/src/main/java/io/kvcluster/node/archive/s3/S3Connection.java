package io.kvcluster.node.archive.s3;

import io.kvcluster.node.seams.ArchiveDeniedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/** Runs SDK requests with the current credentials, and translates their failures. Thread-safe. */
final class S3Connection {
    private static final int ATTEMPTS = 3;

    /**
     * @param silence the limit for connecting and for each read
     * @param request the limit for all attempts of a request together
     */
    record Timeouts(Duration silence, Duration request) {
        static final Timeouts DEFAULT = new Timeouts(Duration.ofSeconds(15), Duration.ofMinutes(3));
    }

    /** Shared, so that a client owns no threads and need not be closed while requests may still use it. */
    private static final ScheduledThreadPoolExecutor TIMER = newTimer();

    private record Client(AwsCredentials credentials, String certificates, S3Client sdk) {}

    private final S3Bucket bucket;
    private final Timeouts timeouts;
    private final Supplier<AwsCredentialsProvider> newWorkloadIdentity;
    private @Nullable AwsCredentialsProvider workloadIdentity;
    private @Nullable Client client;

    S3Connection(S3Bucket bucket) {
        this(
                bucket,
                Timeouts.DEFAULT,
                () -> DefaultCredentialsProvider.builder().build());
    }

    /** @param newWorkloadIdentity used only if the bucket has no credentials directory */
    S3Connection(S3Bucket bucket, Timeouts timeouts, Supplier<AwsCredentialsProvider> newWorkloadIdentity) {
        this.bucket = bucket;
        this.timeouts = timeouts;
        this.newWorkloadIdentity = newWorkloadIdentity;
    }

    <T> T call(S3Action action, String name, Function<S3Client, T> request) throws IOException {
        Client current = currentClient();
        try {
            return request.apply(current.sdk());
        } catch (RuntimeException failure) {
            throw new S3Failure(bucket, action, name, current.credentials()).explain(failure);
        }
    }

    private static ScheduledThreadPoolExecutor newTimer() {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(
                2, Thread.ofPlatform().name("s3-timeout-", 0).daemon().factory());
        timer.setRemoveOnCancelPolicy(true);
        return timer;
    }

    private synchronized Client currentClient() throws IOException {
        Path directory = bucket.credentialsDir();
        AwsCredentials credentials = directory == null ? workloadCredentials() : new S3Secret(directory).credentials();
        String certificates = directory == null ? "" : new S3Secret(directory).certificates();
        if (client == null
                || !client.credentials().equals(credentials)
                || !client.certificates().equals(certificates)) {
            try {
                client = new Client(credentials, certificates, newClient(credentials, httpClient(certificates)));
            } catch (RuntimeException failure) {
                throw new IOException(
                        "cannot create a client for " + bucket.server() + ": " + failure.getMessage(), failure);
            }
        }
        return client;
    }

    private AwsCredentials workloadCredentials() throws ArchiveDeniedException {
        try {
            if (workloadIdentity == null) {
                workloadIdentity = newWorkloadIdentity.get();
            }
            return workloadIdentity.resolveCredentials();
        } catch (RuntimeException failure) {
            throw S3Failure.noCredentials(bucket, failure);
        }
    }

    private SdkHttpClient httpClient(String certificates) throws IOException {
        S3TlsSockets sockets = new S3TlsSockets(certificates);
        return UrlConnectionHttpClient.create(uri -> {
            try {
                HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
                connection.setConnectTimeout((int) timeouts.silence().toMillis());
                connection.setReadTimeout((int) timeouts.silence().toMillis());
                if (connection instanceof HttpsURLConnection secure) {
                    secure.setSSLSocketFactory(sockets);
                }
                return connection;
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        });
    }

    private S3Client newClient(AwsCredentials credentials, SdkHttpClient http) {
        S3ClientBuilder builder = S3Client.builder()
                .httpClient(http)
                .region(Region.of(bucket.region()))
                .credentialsProvider(StaticCredentialsProvider.create(credentials))
                .defaultsMode(DefaultsMode.STANDARD)
                .forcePathStyle(bucket.pathStyle())
                // Many compatible servers reject trailing checksums and chunked signatures. Content-MD5 replaces them.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
                .overrideConfiguration(override -> override.apiCallTimeout(timeouts.request())
                        .scheduledExecutorService(TIMER)
                        .defaultProfileFile(ProfileFile.aggregator().build())
                        .retryStrategy(AwsRetryStrategy.standardRetryStrategy().toBuilder()
                                .maxAttempts(ATTEMPTS)
                                .build()));
        if (bucket.endpoint() != null) {
            builder.endpointOverride(bucket.endpoint());
        }
        return builder.build();
    }
}
