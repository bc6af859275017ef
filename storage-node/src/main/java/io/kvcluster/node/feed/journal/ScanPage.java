package io.kvcluster.node.feed.journal;

import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.peer.PeerValueDecoder;
import io.kvcluster.node.replica.FeedReplica;
import io.kvcluster.proto.feed.ExpiringKey;
import io.kvcluster.proto.feed.ScanRequest;
import io.kvcluster.proto.feed.ScanResponse;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Builds the response to one {@link ScanRequest}, in a single task of the partition's loop. */
final class ScanPage {
    /** Most ranges have few keys per partition, so the first index read is short and each further one is longer. */
    private static final int[] ROWS_PER_READ = {4, 32, 256, 768};

    private final FeedReplica replica;
    private final ScanRequest request;
    private final KeyRange range;
    private final ScanResponse.Builder response;
    private Optional<Key> upTo;
    private int bytes;

    ScanPage(FeedReplica replica, ScanRequest request, ScanResponse.Builder response) throws MalformedMessageException {
        this.replica = replica;
        this.request = request;
        this.range = FeedMessages.decode(request.getRange());
        this.response = response;
        this.upTo =
                request.getAfter().isEmpty() ? Optional.empty() : Optional.of(PeerValueDecoder.key(request.getAfter()));
    }

    /** Returns null while the index is unavailable. */
    @Nullable ScanResponse read() {
        if (request.getFloor() == Long.MAX_VALUE && !replica.mayHaveExpiringKeys()) {
            return response.build();
        }
        for (int rows : ROWS_PER_READ) {
            FeedReplica.Page page = replica.scan(range, upTo, rows);
            if (page == null) {
                return null;
            }
            if (!addAll(page.rows())) {
                break;
            }
            upTo = page.upTo();
            if (upTo.isEmpty()) {
                return response.build();
            }
        }
        return response.setUpTo(
                        UnsafeByteOperations.unsafeWrap(upTo.orElseThrow().bytes()))
                .build();
    }

    /** Returns false if the page is full. It ends only between two keys. */
    private boolean addAll(List<FeedReplica.Row> rows) {
        for (FeedReplica.Row row : rows) {
            boolean nextKey = !upTo.equals(Optional.of(row.key()));
            if (nextKey && bytes > 0 && bytes >= JournalService.pageBytes(request.getMaxBytes())) {
                return false;
            }
            upTo = Optional.of(row.key());
            add(row);
        }
        return true;
    }

    /** <b>Must</b>: Raft entries are reported regardless of the floor, because they may not be committed yet. */
    private void add(FeedReplica.Row row) {
        int size = FeedMessages.reportBytes(row.key().bytes().length);
        boolean wantsChanges = request.getFloor() != Long.MAX_VALUE;
        if (wantsChanges && (row.inRaftLog() || row.record().greatestHlc() > request.getFloor())) {
            response.addChanged(FeedMessages.changed(row.key(), row.record(), row.inRaftLog()));
            bytes += size;
        }
        long expiry = row.record().firstExpiryFrom(request.getExpiringFromMillis());
        if (expiry != 0) {
            response.addExpiring(ExpiringKey.newBuilder()
                    .setKey(UnsafeByteOperations.unsafeWrap(row.key().bytes()))
                    .setExpiryMillis(expiry));
            bytes += size;
        }
    }
}
