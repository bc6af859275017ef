package io.kvcluster.node.archive.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvcluster.node.seams.Archive;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** Runs build/s3-server on loopback, or MinIO if the system property {@code s3.minio} names its program. */
final class S3Server implements AutoCloseable {
    static final String BUCKET = "backups";
    static final String ACCESS_KEY = "test-access-key";
    static final String SECRET_KEY = "test-secret-key";

    private final int port = freePort();
    private final Process process;

    S3Server(Path directory) throws IOException {
        Path data = directory.resolve("data");
        Path log = directory.resolve("server.log");
        Files.createDirectories(data.resolve(BUCKET));
        String minio = System.getProperty("s3.minio");
        ProcessBuilder builder = minio == null
                ? new ProcessBuilder("../build/s3-server", data.toString(), Integer.toString(port))
                : new ProcessBuilder(
                        minio,
                        "server",
                        "--address",
                        "127.0.0.1:" + port,
                        "--certs-dir",
                        directory.toString(),
                        data.toString());
        builder.environment()
                .putAll(Map.of(
                        "JAVA_HOME", System.getProperty("java.home"),
                        "S3_ACCESS_KEY_ID", ACCESS_KEY,
                        "S3_SECRET_ACCESS_KEY", SECRET_KEY,
                        "MINIO_ROOT_USER", ACCESS_KEY,
                        "MINIO_ROOT_PASSWORD", SECRET_KEY,
                        "MINIO_UPDATE", "off",
                        "MINIO_BROWSER", "off"));
        process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try {
            Archive archive =
                    new S3Archive(bucket(BUCKET, "", writeSecret(directory.resolve("secret"), ACCESS_KEY, SECRET_KEY)));
            await().atMost(Duration.ofMinutes(3))
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> !process.isAlive() || archive.folders("").isEmpty());
            assertThat(process.isAlive()).as(Files.readString(log)).isTrue();
        } catch (IOException | RuntimeException failure) {
            close();
            throw failure;
        }
    }

    S3Bucket bucket(String name, String prefix, Path secret) {
        return new S3Bucket(name, prefix, "us-east-1", URI.create("http://127.0.0.1:" + port), true, secret);
    }

    /** The files end with a line break, as they do in a Secret that was created from files. */
    static Path writeSecret(Path directory, String accessKey, String secretKey) throws IOException {
        Files.createDirectories(directory);
        Files.writeString(directory.resolve("accessKeyId"), accessKey + "\n");
        Files.writeString(directory.resolve("secretAccessKey"), secretKey + "\n");
        return directory;
    }

    static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
