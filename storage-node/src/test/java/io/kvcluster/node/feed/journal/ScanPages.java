package io.kvcluster.node.feed.journal;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.replica.FeedReplica;
import io.kvcluster.proto.feed.ScanRequest;
import io.kvcluster.proto.feed.ScanResponse;
import java.util.List;
import java.util.Objects;

/** Lets scripts request a scan page from a replica without a feed. */
public final class ScanPages {
    private ScanPages() {}

    /** Returns the keys on the first page of a scan of all keys. Call on the partition's loop. */
    public static List<Key> keysAbove(FeedReplica replica, long floor) {
        ScanRequest request =
                ScanRequest.newBuilder().setFloor(floor).setMaxBytes(1 << 20).build();
        try {
            ScanResponse page = new ScanPage(replica, request, ScanResponse.newBuilder()).read();
            return Objects.requireNonNull(page).getChangedList().stream()
                    .map(changed -> Key.of(changed.getKey().toByteArray()))
                    .distinct()
                    .toList();
        } catch (MalformedMessageException bug) {
            throw new AssertionError(bug);
        }
    }
}
