package io.kvcluster.node.feed.journal;

import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.peer.PeerValueDecoder;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.proto.feed.ChangedKey;
import io.kvcluster.proto.feed.FeedRange;

/** Conversions that both sides of the feed's peer messages use. */
public final class FeedMessages {
    /** The heap that a reported key takes on the requester, besides its bytes. */
    private static final int REPORT_OVERHEAD_BYTES = 192;

    private FeedMessages() {}

    /** The size of a report, as it counts against {@code max_bytes}. */
    public static int reportBytes(int keyBytes) {
        return REPORT_OVERHEAD_BYTES + keyBytes;
    }

    public static FeedRange encode(KeyRange range) {
        return FeedRange.newBuilder()
                .setPrefix(UnsafeByteOperations.unsafeWrap(range.prefix()))
                .setExact(range.isExact())
                .build();
    }

    static KeyRange decode(FeedRange range) throws MalformedMessageException {
        if (!range.getExact() && range.getPrefix().isEmpty()) {
            return KeyRange.withPrefix(new byte[0]);
        }
        Key key = PeerValueDecoder.key(range.getPrefix());
        return range.getExact() ? KeyRange.of(key) : KeyRange.withPrefix(key.bytes());
    }

    static ChangedKey changed(Key key, RecordMeta record, boolean tentative) {
        return ChangedKey.newBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(key.bytes()))
                .setDigest(record.versionsDigest())
                .setValueBytes((int) record.valueBytes())
                .setTentative(tentative)
                .build();
    }
}
