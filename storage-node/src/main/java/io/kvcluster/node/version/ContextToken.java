package io.kvcluster.node.version;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The opaque form of a context that a client receives with a read and returns with its next write. Tokens are
 * untrusted: this class checks the checksum, cluster, key and timestamps, and callers check the stores against the ring
 * and the record.
 *
 * <p>Format: version 1 (1 byte), hash of the cluster ID (8 bytes), hash of the key (8 bytes), the context, CRC32C of
 * the preceding bytes (4 bytes).
 */
public final class ContextToken {
    private static final int FORM_V1 = 1;
    private static final int CRC_BYTES = Integer.BYTES;
    private static final int HEAD_BYTES = 1 + 2 * Long.BYTES;
    private static final int MAX_COUNT_BYTES = 3;
    static final int MAX_ENTRIES =
            (Limits.CONTEXT_TOKEN_BYTES - HEAD_BYTES - MAX_COUNT_BYTES - CRC_BYTES) / ContextCodec.MAX_ENTRY_BYTES;

    private record ClusterHash(String clusterId, long hash) {}

    /** A process serves one cluster, so the hash of its ID is cached. */
    private static volatile ClusterHash latest =
            new ClusterHash("", new Hash64().add(new byte[0]).value());

    private ContextToken() {}

    public sealed interface Decoded {}

    public record Valid(Context context) implements Decoded {}

    /** @param why an error message for the client */
    public record Invalid(String why) implements Decoded {}

    /**
     * Encodes a context in at most {@link Limits#CONTEXT_TOKEN_BYTES}. A larger context loses its oldest entries. That
     * is safe: a write with the token supersedes fewer siblings, never more.
     *
     * @param clusterId the ring's cluster UUID
     */
    public static byte[] encode(String clusterId, Key key, Context context) {
        Context fitting = fitting(context);
        int end = HEAD_BYTES + ContextCodec.encodedBytes(fitting);
        byte[] token = new byte[end + CRC_BYTES];
        ByteSink out = new ByteSink(token, 0);
        out.put8(FORM_V1).put64(hashOf(clusterId)).put64(hashOf(key));
        ContextCodec.encode(fitting, out);
        ByteBuffer.wrap(token).putInt(end, crc(token, end));
        return token;
    }

    /**
     * Validates and decodes a token. An empty token is an empty context.
     *
     * @param now the coordinator's {@link HlcClock#now()}; a valid token cannot contain a later timestamp
     */
    public static Decoded decode(byte[] token, String clusterId, Key key, long now) {
        if (token.length == 0) {
            return new Valid(Context.EMPTY);
        }
        if (token.length > Limits.CONTEXT_TOKEN_BYTES) {
            return new Invalid(
                    "context has " + token.length + " bytes, at most " + Limits.CONTEXT_TOKEN_BYTES + " are allowed");
        }
        if (token.length <= HEAD_BYTES + CRC_BYTES) {
            return new Invalid("context has " + token.length + " bytes, which is too short for a context token");
        }
        int end = token.length - CRC_BYTES;
        if (ByteBuffer.wrap(token, end, CRC_BYTES).getInt() != crc(token, end)) {
            return new Invalid("context is corrupt: checksum mismatch");
        }
        try {
            return decodeBody(new ByteSource(token, 0, end), clusterId, key, now);
        } catch (MalformedRecordException e) {
            return new Invalid("context is malformed: " + e.getMessage());
        }
    }

    /** The latest timestamp in a token that this cluster has just issued; 0 for an empty one. */
    public static long greatestHlc(byte[] token) {
        return token.length == 0
                ? 0
                : ContextCodec.decode(new ByteSource(token, HEAD_BYTES, token.length - CRC_BYTES))
                        .greatestHlc();
    }

    private static Decoded decodeBody(ByteSource in, String clusterId, Key key, long now) {
        int form = in.get8("form");
        if (form != FORM_V1) {
            return new Invalid("context has format version " + form + ", but this release supports only " + FORM_V1);
        }
        if (in.get64("cluster") != hashOf(clusterId)) {
            return new Invalid("context was issued by another cluster");
        }
        if (in.get64("key") != hashOf(key)) {
            return new Invalid("context was issued for another key");
        }
        Context context = ContextCodec.decode(in);
        in.requireEnd();
        for (Context.Entry entry : context.entries()) {
            if (entry.hlc() > now) {
                return new Invalid("context has timestamp " + Hlc.text(entry.hlc())
                        + ", which is later than the current time " + Hlc.text(now));
            }
        }
        return new Valid(context);
    }

    private static Context fitting(Context context) {
        if (context.entries().size() <= MAX_ENTRIES) {
            return context;
        }
        List<Context.Entry> entries = new ArrayList<>(context.entries());
        entries.sort(Comparator.comparing(Context.Entry::hlc).reversed().thenComparing(Context.Entry::actor));
        List<Context.Entry> latest = new ArrayList<>(entries.subList(0, MAX_ENTRIES));
        latest.sort(Comparator.comparing(Context.Entry::actor));
        return Context.of(latest);
    }

    private static long hashOf(String clusterId) {
        ClusterHash known = latest;
        if (!known.clusterId.equals(clusterId)) {
            long hash =
                    new Hash64().add(clusterId.getBytes(StandardCharsets.UTF_8)).value();
            known = new ClusterHash(clusterId, hash);
            latest = known;
        }
        return known.hash;
    }

    private static long hashOf(Key key) {
        return new Hash64().add(key.bytes()).value();
    }

    private static int crc(byte[] bytes, int end) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, end);
        return (int) crc.getValue();
    }
}
