package io.kvcluster.node.archive.s3;

import io.kvcluster.node.seams.ArchiveDeniedException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;

/** A mounted Secret with credentials. Every call reads the files again, because Kubernetes updates them in place. */
record S3Secret(Path directory) {
    private static final int MAX_FILE_BYTES = 1 << 20;
    private static final int MAX_CREDENTIAL_CHARS = 16_384;
    private static final Pattern CREDENTIAL = Pattern.compile("[ -~]{1," + MAX_CREDENTIAL_CHARS + "}");

    AwsCredentials credentials() throws IOException {
        String awsId = read("AWS_ACCESS_KEY_ID");
        boolean awsNames = !awsId.isEmpty() && read("accessKeyId").isEmpty();
        String id = credential(awsNames ? "AWS_ACCESS_KEY_ID" : "accessKeyId");
        String secret = credential(awsNames ? "AWS_SECRET_ACCESS_KEY" : "secretAccessKey");
        // In a Secret with two different access keys, AWS_SESSION_TOKEN belongs to the other one.
        boolean awsToken = read("sessionToken").isEmpty() && (awsId.isEmpty() || awsId.equals(id));
        String tokenKey = awsToken ? "AWS_SESSION_TOKEN" : "sessionToken";
        return read(tokenKey).isEmpty()
                ? AwsBasicCredentials.create(id, secret)
                : AwsSessionCredentials.create(id, secret, credential(tokenKey));
    }

    /** Returns the content of ca.crt, which is empty if the Secret has none. */
    String certificates() throws IOException {
        return read("ca.crt");
    }

    private String credential(String key) throws IOException {
        String value = read(key);
        if (value.isEmpty()) {
            throw new ArchiveDeniedException(
                    directory.resolve(key)
                            + " is missing or empty. Check that the Secret in s3.secretName exists and has the keys accessKeyId and secretAccessKey, or AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
        }
        if (!CREDENTIAL.matcher(value).matches()) {
            throw new ArchiveDeniedException(directory.resolve(key) + " is invalid. The Secret's key " + key
                    + " must be one line of at most " + MAX_CREDENTIAL_CHARS + " ASCII characters");
        }
        return value;
    }

    private String read(String key) throws IOException {
        Path file = directory.resolve(key);
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(MAX_FILE_BYTES), StandardCharsets.UTF_8)
                    .replace("\uFEFF", "")
                    .strip();
        } catch (NoSuchFileException absent) {
            return "";
        } catch (IOException failure) {
            throw new ArchiveDeniedException(
                    "cannot read " + file + ". Check that the pod's user may read the Secret's files", failure);
        }
    }
}
