package io.kvcluster.node.archive.s3;

import io.kvcluster.node.seams.Archive;
import io.kvcluster.node.seams.ArchiveBusyException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * An archive in an S3 bucket. Creating it does no I/O.
 *
 * <p><b>Must</b>: a missing bucket or a wrong endpoint is an error, never a missing object or an empty listing. Otherwise
 * a wrong setting looks like a damaged backup.
 */
public final class S3Archive implements Archive {
    private static final int PAGE_KEYS = 1000;
    private static final int SMALL_BYTES = 16 << 10;
    private static final int RANGE_NOT_SATISFIABLE = 416;

    private final S3Bucket bucket;
    private final S3Connection connection;
    private final int pageKeys;

    public S3Archive(S3Bucket bucket) {
        this(bucket, new S3Connection(bucket), PAGE_KEYS);
    }

    S3Archive(S3Bucket bucket, S3Connection connection, int pageKeys) {
        this.bucket = bucket;
        this.connection = connection;
        this.pageKeys = pageKeys;
    }

    @Override
    public void put(String name, byte[] content) throws IOException {
        try {
            upload(name, content);
        } catch (IOException failure) {
            if ((!(failure instanceof ArchiveBusyException) || content.length > SMALL_BYTES)
                    && isStored(name, content)) {
                return;
            }
            if (content.length > SMALL_BYTES) {
                // A server that rejects an upload closes the connection before its reason can be read.
                checkBucket(name);
            }
            throw failure;
        }
    }

    /** A write-once bucket rejects the repetition of an upload whose response was lost. */
    private boolean isStored(String name, byte[] content) {
        try {
            return Arrays.equals(get(name, 0, content.length + 1), content);
        } catch (IOException _) {
            return false;
        }
    }

    private void upload(String name, byte[] content) throws IOException {
        PutObjectResponse response = connection.call(
                S3Action.PUT,
                name,
                s3 -> s3.putObject(
                        request -> request.bucket(bucket.name())
                                .key(bucket.key(name))
                                .contentMD5(Base64.getEncoder().encodeToString(Md5Utils.computeMD5Hash(content))),
                        RequestBody.fromContentProvider(
                                () -> new ByteArrayInputStream(content), content.length, "application/octet-stream")));
        if (response.eTag() == null) {
            throw S3Failure.notS3(bucket, S3Action.PUT, name, "has no ETag");
        }
    }

    @Override
    public byte[] get(String name, long offset, int length) throws IOException {
        try {
            return connection.call(S3Action.GET, name, s3 -> {
                // HTTP has no empty range.
                GetObjectRequest request = GetObjectRequest.builder()
                        .bucket(bucket.name())
                        .key(bucket.key(name))
                        .range("bytes=" + offset + "-" + (offset + Math.max(length, 1) - 1))
                        .build();
                try {
                    return s3.getObject(request, (response, body) -> readRange(response, body, offset, length));
                } catch (S3Exception rejected) {
                    if (rejected.statusCode() == RANGE_NOT_SATISFIABLE) {
                        return new byte[0];
                    }
                    throw rejected;
                }
            });
        } catch (NoSuchFileException absent) {
            // Some servers also respond with NoSuchKey if the bucket is missing.
            checkBucket(name);
            throw absent;
        }
    }

    private static byte[] readRange(GetObjectResponse response, AbortableInputStream body, long offset, int length)
            throws IOException {
        Long announced = response.contentLength();
        if (announced != null && announced == 0) {
            return new byte[0];
        }
        if (announced == null
                || !Objects.requireNonNullElse(response.contentRange(), "").startsWith("bytes " + offset + "-")) {
            body.abort();
            throw new IllegalStateException("the response is not the requested range of an object");
        }
        int expected = (int) Math.min(announced, length);
        byte[] range = new byte[expected];
        if (body.readNBytes(range, 0, expected) < expected) {
            throw RetryableException.create("the response ended early");
        }
        return range;
    }

    private void checkBucket(String name) throws IOException {
        page(name, request(name).maxKeys(1).build());
    }

    @Override
    public List<Entry> list(String folder, String after) throws IOException {
        return children(folder + "/", after).stream()
                .filter(entry -> !entry.name().endsWith("/"))
                .toList();
    }

    @Override
    public List<String> folders(String parent) throws IOException {
        return children(parent.isEmpty() ? "" : parent + "/", "").stream()
                .map(Entry::name)
                .filter(name -> name.endsWith("/"))
                .map(name -> name.substring(0, name.length() - 1))
                .sorted()
                .toList();
    }

    /** Returns objects and subfolders, whose names end with a slash. */
    private List<Entry> children(String folder, String after) throws IOException {
        int prefixLength = bucket.key("").length();
        TreeMap<String, Long> sizes = new TreeMap<>();
        String start = bucket.key(after.compareTo(folder) > 0 ? after : folder);
        if (!start.startsWith(bucket.key(folder))) {
            checkBucket(folder);
            return List.of();
        }
        ListObjectsV2Request.Builder next = request(folder).startAfter(after.compareTo(folder) > 0 ? start : null);
        String token = null;
        while (true) {
            ListObjectsV2Response page = page(folder, next.build());
            int known = sizes.size();
            page.contents().forEach(object -> sizes.put(object.key(), object.size()));
            page.commonPrefixes().forEach(subfolder -> sizes.put(subfolder.prefix(), 0L));
            if (!page.isTruncated()) {
                return sizes.tailMap(start, false).entrySet().stream()
                        .map(each -> new Entry(each.getKey().substring(prefixLength), each.getValue()))
                        .toList();
            }
            // S3Proxy rejects startAfter together with a token. The token is needed only after a page without a new
            // name, which a versioned bucket returns when it skips many deleted objects.
            if (sizes.size() > known) {
                next = request(folder).startAfter(sizes.lastKey());
            } else if (page.nextContinuationToken() != null
                    && !page.nextContinuationToken().equals(token)) {
                token = page.nextContinuationToken();
                next = request(folder).continuationToken(token);
            } else {
                throw S3Failure.notS3(bucket, S3Action.LIST, folder, "repeats the previous page");
            }
        }
    }

    private ListObjectsV2Request.Builder request(String prefix) {
        return ListObjectsV2Request.builder()
                .bucket(bucket.name())
                .prefix(bucket.key(prefix))
                .delimiter("/")
                .maxKeys(pageKeys);
    }

    /** The SDK parses any XML document, such as a list of buckets, as an empty listing. */
    private ListObjectsV2Response page(String folder, ListObjectsV2Request request) throws IOException {
        ListObjectsV2Response page = connection.call(S3Action.LIST, folder, s3 -> s3.listObjectsV2(request));
        if (page.isTruncated() == null
                || !page.contents().stream().allMatch(object -> object.size() != null && isUnder(request, object.key()))
                || !page.commonPrefixes().stream().allMatch(subfolder -> isUnder(request, subfolder.prefix()))) {
            throw S3Failure.notS3(bucket, S3Action.LIST, folder, "is not a listing of the bucket");
        }
        return page;
    }

    private static boolean isUnder(ListObjectsV2Request request, @Nullable String key) {
        return key != null && key.startsWith(request.prefix());
    }

    @Override
    public void delete(String name) throws IOException {
        try {
            connection.call(
                    S3Action.DELETE,
                    name,
                    s3 -> s3.deleteObject(
                            request -> request.bucket(bucket.name()).key(bucket.key(name))));
        } catch (NoSuchFileException absent) {
            checkBucket(name);
        }
    }
}
