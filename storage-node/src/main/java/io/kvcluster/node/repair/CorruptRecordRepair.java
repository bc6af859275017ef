package io.kvcluster.node.repair;

import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.peer.PeerValueDecoder;
import io.kvcluster.node.replica.RepairableReplica;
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
final class CorruptRecordRepair {
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final PartitionRepair partition;
    private final RepairableReplica replica;
    private final Key key;
    private final RepairClient client;
    private final RepairEvents events;
    private final Runnable done;
    private final ArrayDeque<String> stores;
    private final boolean draining;
    private final long promised;
    private final long epoch;
    private boolean allResponded = true;
    private KeyRecord found = KeyRecord.EMPTY;

    CorruptRecordRepair(PartitionRepair partition, Key key, RepairClient client, RepairEvents events, Runnable done) {
        this.partition = partition;
        this.replica = partition.replica();
        this.key = key;
        this.client = client;
        this.events = events;
        this.done = done;
        this.stores = new ArrayDeque<>(partition.restoreSources());
        this.draining = !partition.isAssigned();
        this.promised = !draining ? partition.promisedByAll() : stores.isEmpty() ? 0 : Long.MAX_VALUE;
        this.epoch = currentEpoch();
    }

    void start() {
        fetchNext();
    }

    private void fetchNext() {
        String store = stores.poll();
        if (store == null) {
            finish();
            return;
        }
        ReadRequest request = ReadRequest.newBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(key.bytes()))
                .setRepair(isJoining(store))
                .build();
        client.sendRequest(
                store,
                replica.partition(),
                PeerMessage.newBuilder().setReadRequest(request),
                Integer.MAX_VALUE, // size unknown
                message -> onResponse(store, message.getReadAnswer()),
                reason -> {
                    allResponded = false;
                    fetchNext();
                });
    }

    private void onResponse(String store, ReadAnswer response) {
        boolean consistent = response.getExists() == !response.getRecord().isEmpty();
        allResponded &= consistent;
        if (!consistent || response.getRecord().isEmpty()) {
            fetchNext();
            return;
        }
        try {
            KeyRecord record = PeerValueDecoder.record(response.getRecord());
            found = found.equals(KeyRecord.EMPTY) ? record : replica.mergeRecords(found, record);
        } catch (MalformedMessageException bad) {
            client.reportMalformed(store, bad);
            allResponded = false;
            fetchNext();
            return;
        }
        restore(0, this::fetchNext);
    }

    private void finish() {
        if (!allResponded || (replica.suspect() && !draining) || currentEpoch() != epoch) {
            retryLater();
            return;
        }
        partition.schedule().markAllDirty();
        restore(promised, this::retryLater);
    }

    private void restore(long lostUpTo, Runnable onRejected) {
        RestoreListener listener = new RestoreListener() {
            @Override
            public void restored() {
                replica.corrupt().restored();
                events.corruptRecordRepaired();
                done.run();
            }

            @Override
            public void lost() {
                replica.corrupt().restored();
                partition.reportLostRecord(key);
                done.run();
            }

            @Override
            public void refused(Refusal reason) {
                onRejected.run();
            }
        };
        if (draining) {
            replica.restoreUnchecked(key, found, lostUpTo, listener);
        } else {
            replica.restore(key, found, lostUpTo, currentEpoch(), listener);
        }
    }

    /** Leaves the record marked as corrupt and schedules a retry. */
    private void retryLater() {
        replica.loop().schedule(RETRY_NANOS, () -> replica.corrupt().requeue(key));
        done.run();
    }

    /**
     * A joining replica has lost nothing, so it may return the data it has, although it stays suspect until it has also
     * completed a session with this replica.
     */
    private boolean isJoining(String store) {
        Ring ring = client.ring();
        return ring != null && ring.joins(replica.partition(), store);
    }

    private long currentEpoch() {
        Ring ring = client.ring();
        return ring == null ? 0 : ring.epoch();
    }
}
