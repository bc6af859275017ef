package io.kvcluster.e2e.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.testbed.Target;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * A bucket on its own S3 server, and the Secret with its credentials. The server is S3Proxy, or MinIO if {@code e2e.minio} names the
 * binary. Nodes reach it through a {@link Gateway} on {@code e2e.s3.host}.
 */
public final class Bucket implements AutoCloseable {
    private static final String NAME = "archive";
    private static final String PREFIX = "e2e";
    private static final String SECRET = "s3-keys";
    private static final String REGION = "us-east-1";
    private static final String ACCESS_KEY = "e2e-access-key";
    private static final String HOST = Settings.host();

    private final Target target;
    private final String secretKey = UUID.randomUUID().toString();
    private final Process server;
    private final Gateway gateway;
    private final S3Client s3;

    public Bucket(Target target, Path directory) throws IOException {
        this(target, directory, Map.of());
    }

    /** S3Proxy otherwise rejects a session token, like any header that it does not implement. */
    static Bucket acceptingSessionTokens(Target target, Path directory) throws IOException {
        return new Bucket(target, directory, Map.of("S3_IGNORE_UNKNOWN_HEADERS", "true"));
    }

    private Bucket(Target target, Path directory, Map<String, String> serverEnvironment) throws IOException {
        this.target = target;
        int port = freePort();
        Path log = directory.resolve("s3-server.log");
        ProcessBuilder command = command(directory, port);
        command.environment().putAll(serverEnvironment);
        this.server =
                command.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        this.gateway = new Gateway(HOST, port);
        this.s3 = S3Client.builder()
                .endpointOverride(URI.create("http://127.0.0.1:" + port))
                .region(Region.of(REGION))
                .credentialsProvider(
                        StaticCredentialsProvider.create(AwsBasicCredentials.create(ACCESS_KEY, secretKey)))
                .forcePathStyle(true)
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .build();
        try {
            await("the S3 server responds")
                    .atMost(target.patience())
                    .ignoreExceptionsInstanceOf(SdkException.class)
                    .until(() -> !server.isAlive() || s3.listBuckets() != null);
            assertThat(server.isAlive())
                    .as("the S3 server runs: %s", Files.readString(log))
                    .isTrue();
            s3.createBucket(request -> request.bucket(NAME));
            useCorrectCredentials();
        } catch (RuntimeException | AssertionError e) {
            close();
            throw e;
        }
    }

    private ProcessBuilder command(Path directory, int port) {
        String data = directory.resolve("s3").toString();
        Optional<String> minio = Settings.text("minio");
        if (minio.isEmpty()) {
            ProcessBuilder proxy = new ProcessBuilder("../build/s3-server", data, Integer.toString(port));
            proxy.environment().putAll(Map.of("S3_ACCESS_KEY_ID", ACCESS_KEY, "S3_SECRET_ACCESS_KEY", secretKey));
            return proxy;
        }
        if (!Files.isExecutable(Path.of(minio.get()))) {
            throw new IllegalArgumentException(
                    "e2e.minio is '" + minio.get() + "', but must be the path of the MinIO server binary");
        }
        ProcessBuilder builder = new ProcessBuilder(
                minio.get(),
                "server",
                data,
                "--quiet",
                "--address",
                "127.0.0.1:" + port,
                "--certs-dir",
                directory.resolve("certs").toString());
        builder.environment()
                .putAll(Map.of(
                        "MINIO_ROOT_USER",
                        ACCESS_KEY,
                        "MINIO_ROOT_PASSWORD",
                        secretKey,
                        "MINIO_BROWSER",
                        "off",
                        "MINIO_UPDATE",
                        "off"));
        return builder;
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    Gateway gateway() {
        return gateway;
    }

    /** Returns the archive's fields of {@code spec.backup} and {@code spec.bootstrap.restore}. */
    public Map<String, Object> location() {
        return location(NAME);
    }

    Map<String, Object> location(String bucket) {
        return location(bucket, PREFIX);
    }

    Map<String, Object> location(String bucket, String prefix) {

        return Map.of(
                "s3",
                Map.of(
                        "bucket",
                        bucket,
                        "prefix",
                        prefix,
                        "region",
                        REGION,
                        "endpoint",
                        endpoint(),
                        "pathStyle",
                        true,
                        "secretName",
                        SECRET));
    }

    /** Returns the same location as options of {@code kv restore}. */
    List<String> options() {
        return List.of(
                "--s3-bucket=" + NAME,
                "--s3-prefix=" + PREFIX,
                "--s3-region=" + REGION,
                "--s3-endpoint=" + endpoint(),
                "--s3-secret=" + SECRET,
                "--s3-path-style");
    }

    private String endpoint() {
        return "http://" + HOST + ":" + gateway.port();
    }

    void useCorrectCredentials() {
        applySecret(Map.of("accessKeyId", ACCESS_KEY, "secretAccessKey", secretKey));
    }

    /** Returns the session token, or empty with MinIO, which accepts only those that it has issued. */
    Optional<String> useAwsKeyNames() {
        Optional<String> token = Settings.text("minio").isEmpty() ? Optional.of("session+token/1=") : Optional.empty();
        applySecret(Map.of(
                "AWS_ACCESS_KEY_ID",
                ACCESS_KEY,
                "AWS_SECRET_ACCESS_KEY",
                secretKey,
                "AWS_SESSION_TOKEN",
                token.orElse("")));
        return token;
    }

    void useWrongCredentials() {
        applySecret(Map.of("accessKeyId", ACCESS_KEY, "secretAccessKey", "wrong-secret-key"));
    }

    private void applySecret(Map<String, String> files) {
        SecretBuilder secret =
                new SecretBuilder().withNewMetadata().withName(SECRET).endMetadata();
        files.forEach((name, text) -> secret.addToData(name, Base64.getEncoder().encodeToString(text.getBytes(UTF_8))));
        target.client()
                .secrets()
                .inNamespace(target.namespace())
                .resource(secret.build())
                .serverSideApply();
    }

    /** Returns the size of each object by its key. */
    public Map<String, Long> objects() {
        return s3.listObjectsV2Paginator(request -> request.bucket(NAME)).contents().stream()
                .filter(object -> !object.key().endsWith("/"))
                .collect(Collectors.toMap(S3Object::key, S3Object::size));
    }

    /** Flips one bit in the middle of the largest object, and returns the last segment of its key. */
    String flipBit() {
        String key = Collections.max(objects().entrySet(), Map.Entry.comparingByValue())
                .getKey();
        byte[] content =
                s3.getObjectAsBytes(request -> request.bucket(NAME).key(key)).asByteArray();
        content[content.length / 2] ^= 1;
        s3.putObject(request -> request.bucket(NAME).key(key), RequestBody.fromBytes(content));
        return key.substring(key.lastIndexOf('/') + 1);
    }

    @Override
    public void close() throws IOException {
        server.destroyForcibly().onExit().join();
        gateway.close();
        s3.close();
        target.client()
                .secrets()
                .inNamespace(target.namespace())
                .withName(SECRET)
                .delete();
    }
}
