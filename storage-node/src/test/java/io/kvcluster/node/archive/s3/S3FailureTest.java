package io.kvcluster.node.archive.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.kvcluster.node.seams.Archive;
import io.kvcluster.node.seams.ArchiveBusyException;
import io.kvcluster.node.seams.ArchiveContract;
import io.kvcluster.node.seams.ArchiveDeniedException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.core.exception.SdkClientException;

/** Scripts the responses that a healthy server does not send. Every endpoint is on loopback. */
@Tag("slow")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class S3FailureTest {
    private static final String EMPTY_LISTING = listing(false, "");
    private static final char[] PASSWORD = "password".toCharArray();
    private static final InetSocketAddress LOOPBACK = new InetSocketAddress("127.0.0.1", 0);
    private static final AwsCredentialsProvider UNUSED = () -> {
        throw new AssertionError("the Secret was ignored");
    };

    private static SSLContext tls;
    private static String certificate;

    private final List<HttpExchange> requests = new CopyOnWriteArrayList<>();
    private final List<HttpServer> servers = new ArrayList<>();
    private S3Connection.Timeouts timeouts = S3Connection.Timeouts.DEFAULT;

    @TempDir
    private Path secret;

    @BeforeAll
    static void createCertificate(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("server.p12");
        Process keytool = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/keytool",
                        "-genkeypair",
                        "-alias",
                        "s3",
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=s3",
                        "-ext",
                        "san=ip:127.0.0.1",
                        "-storepass",
                        new String(PASSWORD),
                        "-keystore",
                        file.toString())
                .start();
        assertThat(keytool.waitFor()).isZero();
        KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD);
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, PASSWORD);
        tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        certificate = "-----BEGIN CERTIFICATE-----\n"
                + Base64.getMimeEncoder()
                        .encodeToString(store.getCertificate("s3").getEncoded()) + "\n-----END CERTIFICATE-----\n";
    }

    @BeforeEach
    void writeSecret() throws IOException {
        S3Server.writeSecret(secret, S3Server.ACCESS_KEY, S3Server.SECRET_KEY);
    }

    @AfterEach
    void stopServers() {
        servers.forEach(server -> server.stop(0));
    }

    @ParameterizedTest
    @CsvSource({
        "403, AccessDenied, true, allow them s3:",
        "400, ExpiredToken, true, have expired",
        "403, InvalidTokenId, true, session token",
        "403, RequestTimeTooSkewed, false, clocks",
        "400, AuthorizationHeaderMalformed, false, Correct s3.region",
        "507, XMinioStorageFull, false, the bucket is full",
        "404, NoSuchBucket, false, the bucket does not exist",
        "404, '', false, Check s3.endpoint"
    })
    void anErrorResponseIsExplainedWithoutTheCredentials(int status, String code, boolean denied, String remedy)
            throws IOException {
        Archive archive = serve(
                exchange -> respond(exchange, status, error(code, S3Server.ACCESS_KEY + " " + S3Server.SECRET_KEY)));

        assertThat(ArchiveContract.everyRequest(archive))
                .allSatisfy(request -> assertThatThrownBy(request)
                        .isExactlyInstanceOf(denied ? ArchiveDeniedException.class : IOException.class)
                        .hasMessageContaining(remedy)
                        .hasMessageNotContainingAny(S3Server.ACCESS_KEY, S3Server.SECRET_KEY)
                        .hasNoCause());
    }

    @ParameterizedTest
    @CsvSource({
        "accessKeyId, secretAccessKey, sessionToken",
        "accessKeyId, secretAccessKey, AWS_SESSION_TOKEN",
        "AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_SESSION_TOKEN"
    })
    void temporaryCredentialsAreSentAndReloaded(String idKey, String secretKey, String tokenKey) throws IOException {
        Files.move(secret.resolve("accessKeyId"), secret.resolve(idKey));
        Files.move(secret.resolve("secretAccessKey"), secret.resolve(secretKey));
        Archive archive = serve(exchange -> respond(exchange, 200, EMPTY_LISTING));

        for (String token : List.of("first", "long".repeat(1_000))) {
            Files.writeString(secret.resolve(tokenKey), token + "\n");
            assertThat(archive.folders("")).isEmpty();
            var headers = requests.getLast().getRequestHeaders();
            assertThat(headers.getFirst("X-Amz-Security-Token")).isEqualTo(token);
            assertThat(headers.getFirst("Authorization")).contains(S3Server.ACCESS_KEY);
        }
    }

    @Test
    void aRedirectNamesTheRegionOfTheBucket() throws IOException {
        Archive archive = serve(exchange -> {
            exchange.getResponseHeaders().add("x-amz-bucket-region", "eu-west-3");
            respond(exchange, 301, error("PermanentRedirect", ""));
        });

        assertThatThrownBy(() -> archive.folders(""))
                .hasMessageContaining("is in the region eu-west-3, not in us-east-1");
    }

    @Test
    void aServerErrorIsTriedThreeTimes() throws IOException {
        Archive archive = serve(exchange -> respond(exchange, 500, error("InternalError", "")));

        assertThatThrownBy(() -> archive.put("c/1", new byte[0])).hasMessageContaining("overloaded or failing");
        assertThat(requests)
                .hasSize(3)
                .allSatisfy(request -> assertThat(request.getRequestHeaders().getFirst("Content-MD5"))
                        .isEqualTo("1B2M2Y8AsgTpgAmY7PhCfg=="));
    }

    @ParameterizedTest
    @CsvSource({"<html><body>Sign in</body></html>", "<ListAllMyBucketsResult><Buckets/></ListAllMyBucketsResult>", "OK"
    })
    void anotherKindOfServerIsNotAnEmptyArchive(String page) throws IOException {
        Archive archive = serve(exchange -> respond(exchange, 200, page));

        assertThat(ArchiveContract.everyRequest(archive).subList(0, 4))
                .allSatisfy(request -> assertThatThrownBy(request)
                        .isExactlyInstanceOf(IOException.class)
                        .hasMessageContaining("s3.endpoint"));
    }

    @Test
    void aMissingBucketThatIsReportedAsAMissingKeyIsRecognized() throws IOException {
        Archive archive = serve(exchange -> respond(
                exchange, 404, error(exchange.getRequestURI().getQuery() == null ? "NoSuchKey" : "NoSuchBucket", "")));

        assertThatThrownBy(() -> archive.get("c/1", 0, 1)).hasMessageContaining("the bucket does not exist");
    }

    @Test
    void aRejectedUploadSucceedsIfTheBucketHasTheSameObject() throws IOException {
        Archive archive = serve(exchange -> {
            if (exchange.getRequestMethod().equals("PUT")) {
                respond(exchange, 403, error("AccessDenied", "the object is locked"));
            } else {
                exchange.getResponseHeaders().set("Content-Range", "bytes 0-1/2");
                respond(exchange, 206, "ab");
            }
        });
        archive.put("c/1", new byte[] {'a', 'b'});
        assertThatThrownBy(() -> archive.put("c/1", new byte[] {'a'})).isInstanceOf(ArchiveDeniedException.class);
    }

    @Test
    void aTruncatedResponseIsNotAShortObject() throws IOException {
        Archive archive = serve(exchange -> {
            exchange.getResponseHeaders().add("Content-Range", "bytes 0-9/10");
            exchange.sendResponseHeaders(206, 10);
            exchange.getResponseBody().write(new byte[4]);
            exchange.getResponseBody().flush();
            exchange.close();
        });

        assertThatThrownBy(() -> archive.get("c/1", 0, 10)).isExactlyInstanceOf(ArchiveBusyException.class);
    }

    @Test
    void aListingContinuesAfterAnEmptyPage() throws IOException {
        Archive archive = serve(exchange -> respond(
                exchange,
                200,
                exchange.getRequestURI().getQuery().contains("continuation-token=next")
                        ? listing(false, "<Contents><Key>c/1</Key><Size>7</Size></Contents>")
                        : listing(true, "<NextContinuationToken>next</NextContinuationToken>")));

        assertThat(archive.list("c", "")).containsExactly(new Archive.Entry("c/1", 7));
    }

    @Test
    void aListingThatMakesNoProgressFails() throws IOException {
        Archive archive = serve(exchange ->
                respond(exchange, 200, listing(true, "<NextContinuationToken>same</NextContinuationToken>")));

        assertThatThrownBy(() -> archive.folders("")).hasMessageContaining("repeats the previous page");
    }

    @Test
    void aRefusedConnectionNamesTheEndpoint() throws IOException {
        String endpoint = "http://127.0.0.1:" + S3Server.freePort();

        assertThatThrownBy(() -> open(endpoint).folders("")).hasMessageContainingAll(endpoint, "refused", "is running");
    }

    /** The exception is constructed, because a lookup would leave this machine. */
    @Test
    void anUnknownHostIsExplained() {
        S3Failure failure = new S3Failure(
                bucket("https://s3.invalid", secret), S3Action.LIST, "", AwsBasicCredentials.create("key", "secret"));

        assertThat(failure.explain(SdkClientException.create("failed", new UnknownHostException("s3.invalid"))))
                .hasMessageContaining("https://s3.invalid cannot be resolved");
    }

    @Test
    void aSilentServerTimesOut() throws IOException {
        timeouts = new S3Connection.Timeouts(Duration.ofMillis(100), Duration.ofHours(1));
        Archive archive = serve(_ -> {});

        assertThatThrownBy(() -> archive.folders("")).hasMessageContaining("did not respond in time");
    }

    /** Sockets have no write timeout, and closing a TLS socket normally waits for a blocked write. */
    @ParameterizedTest
    @CsvSource({"http", "https"})
    @Tag("lengthy")
    void anUploadThatTheServerStopsReadingTimesOut(String scheme) throws IOException {
        Files.writeString(secret.resolve("ca.crt"), certificate);
        timeouts = new S3Connection.Timeouts(Duration.ofHours(1), Duration.ofSeconds(3));
        Archive archive = open(start(scheme, _ -> {}));

        assertThatThrownBy(() -> archive.put("c/1", new byte[16 << 20]))
                .hasMessageContaining("did not respond in time");
    }

    @Test
    void aPrivateAuthorityIsTrustedOnceItIsInTheSecret() throws IOException {
        Archive archive = open(start("https", exchange -> respond(exchange, 200, EMPTY_LISTING)));
        assertThatThrownBy(() -> archive.folders("")).hasMessageContainingAll("is not trusted", "ca.crt");

        Files.writeString(secret.resolve("ca.crt"), "text");
        assertThatThrownBy(() -> archive.folders("")).hasMessageContaining("PEM format");

        Files.writeString(secret.resolve("ca.crt"), certificate);
        assertThat(archive.folders("")).isEmpty();
    }

    @Test
    void anIncompleteSecretIsDeniedBeforeAnyRequest() throws IOException {
        Archive archive = serve(exchange -> respond(exchange, 200, EMPTY_LISTING));

        Files.delete(secret.resolve("secretAccessKey"));
        assertThatThrownBy(() -> archive.folders(""))
                .isInstanceOf(ArchiveDeniedException.class)
                .hasMessageContaining("secretAccessKey is missing");

        S3Server.writeSecret(secret, "first\nsecond", S3Server.SECRET_KEY);
        assertThatThrownBy(() -> archive.folders(""))
                .isInstanceOf(ArchiveDeniedException.class)
                .hasMessageContaining("accessKeyId is invalid")
                .hasMessageNotContaining("second");
        assertThat(requests).isEmpty();
    }

    /** A fake replaces the SDK's default chain, which would query the machine's metadata service. */
    @Test
    void withoutASecretEveryRequestUsesTheCurrentWorkloadIdentity() throws IOException {
        List<String> tokens = new ArrayList<>();
        Archive archive = open(bucket(start("http", exchange -> respond(exchange, 200, EMPTY_LISTING)), null), () -> {
            if (tokens.isEmpty()) {
                throw SdkClientException.create(
                        "[A(): unset, WebIdentityTokenFileCredentialsProvider(): Not authorized, OtherProvider(): unset]");
            }
            return AwsSessionCredentials.create("key", "secret", tokens.getLast());
        });
        assertThatThrownBy(() -> archive.folders(""))
                .isInstanceOf(ArchiveDeniedException.class)
                .hasMessageEndingWith("s3.serviceAccountAnnotations (Not authorized)");

        for (String token : List.of("first", "renewed")) {
            tokens.add(token);
            assertThat(archive.folders("")).isEmpty();
            assertThat(requests.getLast().getRequestHeaders().getFirst("X-Amz-Security-Token"))
                    .isEqualTo(token);
        }
    }

    private Archive serve(HttpHandler handler) throws IOException {
        return open(start("http", handler));
    }

    /** Returns the server's endpoint. */
    private String start(String scheme, HttpHandler handler) throws IOException {
        HttpServer server = scheme.equals("https") ? HttpsServer.create(LOOPBACK, 0) : HttpServer.create(LOOPBACK, 0);
        if (server instanceof HttpsServer secure) {
            secure.setHttpsConfigurator(new HttpsConfigurator(tls));
        }
        server.createContext("/", exchange -> {
            requests.add(exchange);
            handler.handle(exchange);
        });
        server.start();
        servers.add(server);
        return scheme + "://127.0.0.1:" + server.getAddress().getPort();
    }

    private Archive open(String endpoint) {
        return open(bucket(endpoint, secret), UNUSED);
    }

    private Archive open(S3Bucket bucket, AwsCredentialsProvider workloadIdentity) {
        return new S3Archive(bucket, new S3Connection(bucket, timeouts, () -> workloadIdentity), 2);
    }

    private static S3Bucket bucket(String endpoint, Path secret) {
        return new S3Bucket("backups", "", "us-east-1", URI.create(endpoint), true, secret);
    }

    private static void respond(HttpExchange exchange, int status, String body) throws IOException {
        exchange.getRequestBody().readAllBytes();
        exchange.sendResponseHeaders(status, body.length());
        exchange.getResponseBody().write(body.getBytes(UTF_8));
        exchange.close();
    }

    private static String error(String code, String message) {
        return "<Error><Code>" + code + "</Code><Message>" + message + "</Message></Error>";
    }

    private static String listing(boolean truncated, String content) {
        return "<ListBucketResult><IsTruncated>" + truncated + "</IsTruncated>" + content + "</ListBucketResult>";
    }
}
