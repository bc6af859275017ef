package io.kvcluster.node.archive.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvcluster.node.seams.Archive;
import io.kvcluster.node.seams.ArchiveContract;
import io.kvcluster.node.seams.ArchiveDeniedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the contract against a real server, with pages of two names. */
@Tag("tier2")
@Tag("backup")
class S3ArchiveIT extends ArchiveContract {
    private static S3Server server;

    @TempDir
    private Path secret;

    private Archive archive;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        server = new S3Server(directory);
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            server.close();
        }
    }

    @BeforeEach
    void openArchive() throws IOException {
        S3Server.writeSecret(secret, S3Server.ACCESS_KEY, S3Server.SECRET_KEY);
        archive = open(S3Server.BUCKET, "tests/" + UUID.randomUUID());
    }

    private Archive open(String name, String prefix) {
        S3Bucket bucket = server.bucket(name, prefix, secret);
        return new S3Archive(bucket, new S3Connection(bucket), 2);
    }

    @Override
    protected Archive archive() {
        return archive;
    }

    @Test
    void aPrefixIsAFolderOfTheBucket() throws IOException {
        open(S3Server.BUCKET, "prod").put("a/log/1", CONTENT);
        open(S3Server.BUCKET, "prod2").put("b/log/1", CONTENT);
        Archive whole = open(S3Server.BUCKET, "");

        assertThat(open(S3Server.BUCKET, "prod").folders("")).containsExactly("a");
        assertThat(whole.folders("")).contains("prod", "prod2");
        assertThat(whole.get("prod/a/log/1", 0, 3)).isEqualTo(CONTENT);
    }

    @Test
    void aMissingBucketIsAnErrorAndNotAnEmptyArchive() {
        // Unlike S3, S3Proxy accepts a delete in a missing bucket. S3FailureTest covers that last request.
        assertThat(everyRequest(open("missing", "prod")).subList(0, 4))
                .allSatisfy(request -> assertThatThrownBy(request)
                        .isExactlyInstanceOf(IOException.class)
                        .hasMessageContainingAll("s3://missing/prod/", "the bucket does not exist", "s3.bucket"));
    }

    @ParameterizedTest
    @CsvSource({
        "wrong-key, test-secret-key, Correct accessKeyId",
        "test-access-key, wrong-secret, Correct secretAccessKey"
    })
    void wrongCredentialsAreDeniedUntilTheSecretIsCorrected(String accessKey, String secretKey, String remedy)
            throws IOException {
        archive.put("c/log/0", CONTENT);
        S3Server.writeSecret(secret, accessKey, secretKey);

        List<ThrowingCallable> requests = new ArrayList<>(everyRequest(archive));
        requests.add(() -> archive.put("c/log/large", new byte[8 << 20]));
        assertThat(requests)
                .allSatisfy(request -> assertThatThrownBy(request)
                        .isInstanceOf(ArchiveDeniedException.class)
                        .hasMessageContaining(remedy)
                        .hasMessageNotContainingAny(accessKey, secretKey));

        S3Server.writeSecret(secret, S3Server.ACCESS_KEY, S3Server.SECRET_KEY);
        assertThat(archive.list("c/log", "")).hasSize(1);
    }
}
