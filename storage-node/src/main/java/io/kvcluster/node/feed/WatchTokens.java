package io.kvcluster.node.feed;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.version.Hash64;
import io.kvcluster.proto.feed.MemberPosition;
import io.kvcluster.proto.feed.WatchTokenBody;
import io.kvcluster.ring.Ring;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.zip.CRC32C;

/** Encodes and decodes the tokens of the watches on one key range in one cluster. feed.proto describes the format. */
final class WatchTokens {
    private static final byte FORMAT = 1;
    private static final int MAX_CHARACTERS = 32 << 10;
    private static final HexFormat HEX = HexFormat.of();

    sealed interface Decoded {
        record Usable(FeedStart start) implements Decoded {}

        /** The token is well-formed, but the watch cannot continue from it. */
        record Gone(String why) implements Decoded {}

        /** The token was issued after a forced recovery that this node does not know of yet. */
        record FromNewerRing() implements Decoded {}

        record Invalid(String why) implements Decoded {}
    }

    private final long clusterHash;
    private final long rangeHash;
    private final long recoveryEpoch;
    private final int partitions;

    WatchTokens(Ring ring, KeyRange range) {
        this.clusterHash = new Hash64().add(ring.clusterId().getBytes(UTF_8)).value();
        this.rangeHash =
                new Hash64().add(range.isExact() ? 1 : 0).add(range.prefix()).value();
        this.recoveryEpoch = ring.recoveryEpoch();
        this.partitions = ring.partitions();
    }

    String encode(FeedStart start) {
        WatchTokenBody.Builder body = WatchTokenBody.newBuilder()
                .setClusterHash(clusterHash)
                .setRangeHash(rangeHash)
                .setRecoveryEpoch(recoveryEpoch);
        switch (start) {
            case FeedStart.Listing _ -> body.setStart(WatchTokenBody.Start.LIST);
            case FeedStart.Now _ -> body.setStart(WatchTokenBody.Start.NOW);
            case FeedStart.AfterEach _ -> throw new IllegalArgumentException("a token has only one cursor");
            case FeedStart.After(FeedCursor cursor) -> {
                body.setFloor(cursor.floor()).setExpiriesFromMillis(cursor.expiriesFromMillis());
                cursor.members().forEach(member -> body.addMembers(encode(member)));
            }
        }
        byte[] encoded = body.build().toByteArray();
        ByteBuffer token = ByteBuffer.allocate(1 + encoded.length + Integer.BYTES)
                .put(FORMAT)
                .put(encoded);
        token.putInt(checksum(token.array()));
        return Base64.getUrlEncoder().withoutPadding().encodeToString(token.array());
    }

    private static MemberPosition.Builder encode(FeedCursor.MemberCursor member) {
        MemberPosition.Builder position = MemberPosition.newBuilder()
                .setStoreId(HexFormat.fromHexDigitsToLong(member.storeId()))
                .setJournalId(member.journalId())
                .setPosition(member.position());
        byte[] bitmap = member.partitions().toByteArray();
        if (bitmap.length <= 2 * member.partitions().cardinality()) {
            position.setPartitionBitmap(UnsafeByteOperations.unsafeWrap(bitmap));
        } else {
            member.partitions().stream().forEach(position::addPartitions);
        }
        return position;
    }

    private static int checksum(byte[] token) {
        CRC32C crc = new CRC32C();
        crc.update(token, 0, token.length - Integer.BYTES);
        return (int) crc.getValue();
    }

    /** Returns 0 for a malformed token. */
    static long recoveryEpochOf(String text) {
        try {
            byte[] token = Base64.getUrlDecoder().decode(text);
            return WatchTokenBody.parseFrom(Arrays.copyOfRange(token, 1, token.length - Integer.BYTES))
                    .getRecoveryEpoch();
        } catch (IllegalArgumentException | InvalidProtocolBufferException _) {
            return 0;
        }
    }

    Decoded decode(String text) {
        if (text.length() > MAX_CHARACTERS) {
            return new Decoded.Invalid("it has more than " + MAX_CHARACTERS + " characters");
        }
        byte[] token;
        try {
            token = Base64.getUrlDecoder().decode(text);
        } catch (IllegalArgumentException notBase64) {
            return new Decoded.Invalid("it is not base64url");
        }
        int end = token.length - Integer.BYTES;
        if (end < 1 || ByteBuffer.wrap(token).getInt(end) != checksum(token)) {
            return new Decoded.Invalid("it is truncated or altered");
        }
        if (token[0] != FORMAT) {
            return new Decoded.Gone("the token has format " + token[0] + ", which this release does not support");
        }
        try {
            return decode(WatchTokenBody.parseFrom(ByteBuffer.wrap(token, 1, end - 1)));
        } catch (InvalidProtocolBufferException malformed) {
            return new Decoded.Invalid("it is malformed");
        }
    }

    private Decoded decode(WatchTokenBody body) {
        if (body.getRangeHash() != rangeHash) {
            return new Decoded.Invalid("it was issued for another key or prefix");
        }
        if (body.getClusterHash() != clusterHash) {
            return new Decoded.Gone("the token was issued by another cluster");
        }
        if (body.getRecoveryEpoch() != recoveryEpoch) {
            return body.getRecoveryEpoch() > recoveryEpoch
                    ? new Decoded.FromNewerRing()
                    : new Decoded.Gone("the token was issued before a forced recovery");
        }
        return switch (body.getStart()) {
            case LIST -> new Decoded.Usable(new FeedStart.Listing());
            case NOW -> new Decoded.Usable(new FeedStart.Now());
            case CURSOR ->
                new Decoded.Usable(new FeedStart.After(new FeedCursor(
                        body.getFloor(),
                        body.getExpiriesFromMillis(),
                        body.getMembersList().stream().map(this::decode).toList())));
            case UNRECOGNIZED -> new Decoded.Invalid("it is malformed");
        };
    }

    private FeedCursor.MemberCursor decode(MemberPosition member) {
        BitSet included = BitSet.valueOf(member.getPartitionBitmap().asReadOnlyByteBuffer());
        member.getPartitionsList().stream()
                .filter(partition -> partition >= 0 && partition < partitions)
                .forEach(included::set);
        return new FeedCursor.MemberCursor(
                HEX.toHexDigits(member.getStoreId()), member.getJournalId(), member.getPosition(), included);
    }
}
