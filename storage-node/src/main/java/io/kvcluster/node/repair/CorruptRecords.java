package io.kvcluster.node.repair;

import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.peer.Received;
import io.kvcluster.node.peer.UnreadableException;
import io.kvcluster.node.replica.RepairSide;
import io.kvcluster.node.replica.RestoreListener;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.ReadAnswer;
import io.kvcluster.proto.peer.ReadRequest;
import io.kvcluster.ring.Ring;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * Restores one corrupt record by reading the key from the other replicas in turn, until all its versions are recovered.
 *
 * <p>Versions that no replica has are discarded and reported as a possible loss; otherwise no repair session with this
 * replica could ever complete. This requires a complete response from every other replica under the same ring, after
 * each has promised to reject client writes that old. Thus no concurrently acknowledged write depends on this replica.
 * No write depends on a draining replica, so there the responses suffice; otherwise a store with a bad sector could
 * never leave.
 */
final class CorruptRecords {
    private static final long AGAIN_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final PartitionRepair partition;
    private final RepairSide side;
    private final Key key;
    private final RepairQueries queries;
    private final RepairEvents events;
    private final Runnable done;
    private final ArrayDeque<String> stores;
    private final boolean left;
    private final long promised;
    private final long epoch;
    private boolean allTold = true;
    private KeyRecord found = KeyRecord.EMPTY;

    CorruptRecords(PartitionRepair partition, Key key, RepairQueries queries, RepairEvents events, Runnable done) {
        this.partition = partition;
        this.side = partition.side();
        this.key = key;
        this.queries = queries;
        this.events = events;
        this.done = done;
        this.stores = new ArrayDeque<>(partition.others());
        this.left = !partition.held();
        this.promised = !left ? partition.promisedByAll() : stores.isEmpty() ? 0 : Long.MAX_VALUE;
        this.epoch = epochNow();
    }

    void start() {
        next();
    }

    private void next() {
        String store = stores.poll();
        if (store == null) {
            last();
            return;
        }
        ReadRequest request = ReadRequest.newBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(key.bytes()))
                .setRepair(joins(store))
                .build();
        queries.ask(
                store,
                side.partition(),
                PeerMessage.newBuilder().setReadRequest(request),
                Integer.MAX_VALUE, // size unknown
                message -> fetched(store, message.getReadAnswer()),
                why -> {
                    allTold = false;
                    next();
                });
    }

    private void fetched(String store, ReadAnswer answer) {
        boolean told = answer.getExists() == !answer.getRecord().isEmpty();
        allTold &= told;
        if (!told || answer.getRecord().isEmpty()) {
            next();
            return;
        }
        try {
            KeyRecord held = Received.record(answer.getRecord());
            found = found.equals(KeyRecord.EMPTY) ? held : side.join(found, held);
        } catch (UnreadableException bad) {
            queries.unreadable(store, bad);
            allTold = false;
            next();
            return;
        }
        restore(0, this::next);
    }

    private void last() {
        if (!allTold || (side.suspect() && !left) || epochNow() != epoch) {
            again();
            return;
        }
        partition.calendar().markAllDirty();
        restore(promised, this::again);
    }

    private void restore(long lostUpTo, Runnable otherwise) {
        RestoreListener listener = new RestoreListener() {
            @Override
            public void restored() {
                side.corrupt().restored();
                events.corruptRecordRepaired();
                done.run();
            }

            @Override
            public void lost() {
                side.corrupt().restored();
                partition.lost(key);
                done.run();
            }

            @Override
            public void refused(Refusal why) {
                otherwise.run();
            }
        };
        if (left) {
            side.restoreLeft(key, found, lostUpTo, listener);
        } else {
            side.restore(key, found, lostUpTo, epochNow(), listener);
        }
    }

    /** Leaves the record marked as corrupt and schedules a retry. */
    private void again() {
        side.loop().after(AGAIN_NANOS, () -> side.corrupt().giveBack(key));
        done.run();
    }

    /**
     * A joining replica has lost nothing, so it may return the data it has, although it stays suspect until it has also
     * completed a session with this replica.
     */
    private boolean joins(String store) {
        Ring ring = queries.ring();
        return ring != null && ring.joins(side.partition(), store);
    }

    private long epochNow() {
        Ring ring = queries.ring();
        return ring == null ? 0 : ring.epoch();
    }
}
