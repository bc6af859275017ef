package io.kvcluster.node.repair;

import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.peer.PeerFailure;
import io.kvcluster.node.peer.PeerValueDecoder;
import io.kvcluster.node.replica.ReadListener;
import io.kvcluster.node.replica.RecordView;
import io.kvcluster.node.replica.RepairableReplica;
import io.kvcluster.node.replica.RepairableReplica.Entry;
import io.kvcluster.node.replica.WriteListener;
import io.kvcluster.proto.peer.KeyDigest;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.ReadAnswer;
import io.kvcluster.proto.peer.ReadRequest;
import io.kvcluster.proto.peer.WriteAnswer;
import io.kvcluster.proto.peer.WriteRequest;
import io.kvcluster.ring.Ring;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Pushes and pulls the differing records of a page, with a limited number in flight. The side with the higher timestamp
 * sends first, so under last-writer-wins each record is transferred once. If the merge produces a different record,
 * that record is transferred back.
 */
final class RecordTransfers {
    /**
     * Small records may exceed the window by this factor, so that a copy is not limited to one window per fsync. Their total
     * size bounds the data that is queued ahead of a client's request.
     */
    private static final int SMALL_RECORD_WINDOWS = 16;

    private static final int SMALL_RECORD_BYTES = 256 << 10;

    /** Bounds the heap that large records use, because a recovering node runs several sessions at once. */
    private static final int MAX_BYTES = 4 << 20;

    private sealed interface Work {
        default int bytes() {
            return 0;
        }

        /** @param lastDirection whether the opposite direction has already been tried */
        record Push(Key key, int bytes, boolean lastDirection) implements Work {}

        record Pull(Key key, int bytes, boolean lastDirection) implements Work {}

        record Delete(Key key, long digest) implements Work {}
    }

    private final RepairableReplica replica;
    private final boolean suspect;
    private final String peer;
    private final RepairClient client;
    private final int window;
    private final RepairEvents events;
    private final boolean draining;
    private final ArrayDeque<Work> waiting = new ArrayDeque<>();
    private long notBeforeNanos;

    /** The sizes of the transfers in flight, oldest first. They complete in nearly the same order. */
    private final ArrayDeque<Integer> inFlightSizes = new ArrayDeque<>();

    private long inFlightBytes;
    private int repaired;
    private int corruptLocalRecords;
    /** Number of records rejected by a full disk. The other transfers continue, because deletes free space. */
    private int rejectedDiskFull;

    private boolean skippedCorruptPeerRecord;
    private boolean sleeping;
    private boolean finished = true;
    private Runnable onSuccess = () -> {};
    private Consumer<String> onFailure = why -> {};

    /** @param suspect whether the local replica may have lost data */
    RecordTransfers(
            RepairableReplica replica,
            boolean suspect,
            String peer,
            RepairClient client,
            int window,
            RepairEvents events) {
        this(replica, suspect, peer, client, window, events, false);
    }

    /** @param draining whether the local replica is draining, and may therefore only push */
    RecordTransfers(
            RepairableReplica replica,
            boolean suspect,
            String peer,
            RepairClient client,
            int window,
            RepairEvents events,
            boolean draining) {
        this.draining = draining;
        this.replica = replica;
        this.suspect = suspect;
        this.peer = peer;
        this.client = client;
        this.window = window;
        this.events = events;
    }

    int repaired() {
        return repaired;
    }

    /** Returns the number of corrupt records that the suspect local replica could not push. */
    int corruptLocalRecords() {
        return corruptLocalRecords;
    }

    /** Returns true if the suspect local replica skipped a record that is corrupt on the peer. */
    boolean skippedCorruptPeerRecord() {
        return skippedCorruptPeerRecord;
    }

    /** Returns false if a full disk rejected a record, so that the replicas still differ. */
    boolean isComplete() {
        return rejectedDiskFull == 0;
    }

    /**
     * Merges two sorted key lists and queues the necessary transfers.
     *
     * @param deletedUpTo the peer's watermark, or 0 if the peer is suspect; a local record at or below it that the peer
     *     lacks was deleted
     */
    void diffPage(List<Entry> local, List<KeyDigest> remote, long deletedUpTo) {
        int localIndex = 0;
        int remoteIndex = 0;
        while (localIndex < local.size() || remoteIndex < remote.size()) {
            Key theirKey = remoteIndex < remote.size()
                    ? Key.of(remote.get(remoteIndex).getKey().toByteArray())
                    : null;
            int order = theirKey == null
                    ? -1
                    : localIndex == local.size()
                            ? 1
                            : local.get(localIndex).key().compareTo(theirKey);
            if (order < 0) {
                onLocalOnly(local.get(localIndex++), deletedUpTo);
            } else if (order > 0) {
                KeyDigest entry = remote.get(remoteIndex++);
                waiting.add(new Work.Pull(java.util.Objects.requireNonNull(theirKey), entry.getBytes(), false));
            } else if (remote.get(remoteIndex).getGreatest() == 0
                    && local.get(localIndex).greatest() > 0) {
                // The peer has only a fence for this key, and no version.
                Entry entry = local.get(localIndex++);
                onLocalOnly(entry, deletedUpTo);
                if (suspect) {
                    waiting.add(new Work.Pull(entry.key(), 0, true)); // the local fence may be lost
                }
                remoteIndex++;
            } else {
                onBothSides(local.get(localIndex++), remote.get(remoteIndex++));
            }
        }
    }

    /** Queues pushes for the records of a draining replica that the peer lacks. */
    void push(List<Entry> draining) {
        draining.forEach(entry -> waiting.add(new Work.Push(entry.key(), entry.bytes(), true)));
    }

    /**
     * Handles a key that only the local replica has. If the peer's watermark covers the record, a suspect replica
     * deletes it. A trusted replica deletes it only if its newest version is a tombstone or expires: the peer may have
     * resolved those siblings under a newer conflict policy and collected the winning tombstone. Any other record is
     * pushed, because the peer may have lost it without noticing.
     */
    private void onLocalOnly(Entry entry, long deletedUpTo) {
        waiting.add(
                entry.greatest() <= deletedUpTo && (suspect || entry.deletedLast())
                        ? new Work.Delete(entry.key(), entry.digest())
                        : new Work.Push(entry.key(), entry.bytes(), false));
    }

    private void onBothSides(Entry local, KeyDigest remote) {
        if (local.digest() == remote.getDigest()) {
            return;
        }
        waiting.add(
                local.greatest() > remote.getGreatest()
                        ? new Work.Push(local.key(), local.bytes(), false)
                        : new Work.Pull(local.key(), remote.getBytes(), false));
    }

    /** Runs the queued transfers. Exactly one callback is called, once. */
    void run(Runnable success, Consumer<String> failure) {
        onSuccess = success;
        onFailure = failure;
        finished = false;
        startMore();
    }

    private void startMore() {
        while (!finished && !sleeping && !waiting.isEmpty() && mayStart(waiting.element())) {
            long wait = client.waitNanos(notBeforeNanos);
            if (wait > 0) {
                sleeping = true;
                replica.loop().schedule(wait, () -> {
                    sleeping = false;
                    startMore();
                });
                return;
            }
            Work work = waiting.remove();
            inFlightSizes.add(work.bytes());
            inFlightBytes += work.bytes();
            client.memory().charge(work.bytes());
            start(work);
        }
        if (!finished && waiting.isEmpty() && inFlightSizes.isEmpty()) {
            finished = true;
            onSuccess.run();
        }
    }

    private boolean mayStart(Work work) {
        int count = inFlightSizes.size();
        long bytes = inFlightBytes + work.bytes();
        return count == 0
                || (count < window && bytes <= MAX_BYTES && client.memory().hasRoom())
                || (count < window * SMALL_RECORD_WINDOWS && bytes <= SMALL_RECORD_BYTES);
    }

    private void start(Work work) {
        switch (work) {
            case Work.Push push -> push(push);
            case Work.Pull pull -> pull(pull);
            case Work.Delete bury ->
                replica.deleteIfUnchanged(bury.key(), bury.digest(), epoch(), new LocalWriteListener(() -> {}));
        }
    }

    private long epoch() {
        Ring ring = client.ring();
        return ring == null ? 0 : ring.epoch();
    }

    private void push(Work.Push push) {
        ReadListener then = new ReadListener() {
            @Override
            public void onRecord(RecordView held) {
                byte[] record = held.encoded();
                if (record == null) {
                    onTransferDone(); // Removed since it was listed.
                } else {
                    send(push, record, held.digest());
                }
            }

            @Override
            public void refused(Refusal reason) {
                // A corrupt local record is restored separately, so a suspect replica continues with the others.
                if (suspect && replica.corrupt().contains(push.key())) {
                    corruptLocalRecords++;
                    onTransferDone();
                } else if (reason == Refusal.CANNOT_SAY) {
                    RecordTransfers.this.fail("a local record cannot be read");
                } else {
                    RecordTransfers.this.fail("the local store " + reason.reason());
                }
            }
        };
        if (draining) {
            replica.readUnchecked(push.key(), then);
        } else {
            replica.read(push.key(), epoch(), then);
        }
    }

    private void send(Work.Push push, byte[] record, long digest) {
        WriteRequest request = WriteRequest.newBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(push.key().bytes()))
                .setRecord(UnsafeByteOperations.unsafeWrap(record))
                .setWriteBack(true)
                .build();
        client.sendRequest(
                peer,
                replica.partition(),
                PeerMessage.newBuilder().setWriteRequest(request),
                request.getSerializedSize(),
                message -> {
                    WriteAnswer response = message.getWriteAnswer();
                    pause(response.getPauseMillis());
                    countRepaired();
                    boolean theyHaveMore = response.getDigest() != digest && response.getDigest() != 0;
                    if (theyHaveMore && !push.lastDirection()) {
                        waiting.add(new Work.Pull(push.key(), push.bytes(), true));
                    }
                    onTransferDone();
                },
                reason -> {
                    if (reason == PeerFailure.DISK_FULL) {
                        skipDiskFull();
                    } else {
                        fail("request failed: " + reason);
                    }
                });
    }

    private void skipDiskFull() {
        rejectedDiskFull++;
        onTransferDone();
    }

    private void pull(Work.Pull pull) {
        ReadRequest request = ReadRequest.newBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(pull.key().bytes()))
                .setRepair(true)
                .build();
        client.sendRequest(
                peer,
                replica.partition(),
                PeerMessage.newBuilder().setReadRequest(request),
                pull.bytes(),
                message -> onPulled(pull, message.getReadAnswer()),
                reason -> {
                    if (suspect && reason == PeerFailure.RECORD_DAMAGED) {
                        skippedCorruptPeerRecord = true;
                        onTransferDone();
                    } else {
                        fail("request failed: " + reason);
                    }
                });
    }

    private void onPulled(Work.Pull pull, ReadAnswer response) {
        if (response.getRecord().isEmpty()) {
            onTransferDone(); // Removed since it was listed.
            return;
        }
        byte[] encoded = PeerValueDecoder.bytes(response.getRecord());
        try {
            replica.merge(pull.key(), PeerValueDecoder.record(encoded), encoded, epoch(), new LocalWriteListener(() -> {
                countRepaired();
                long now = replica.digest(pull.key());
                if (now != response.getDigest() && now != 0 && !pull.lastDirection()) {
                    waiting.add(new Work.Push(pull.key(), pull.bytes(), true));
                }
            }));
        } catch (MalformedMessageException bad) {
            client.reportMalformed(peer, bad);
            fail("the peer sent a malformed record: " + bad.getMessage());
        }
    }

    private void countRepaired() {
        repaired++;
        events.keyRepaired();
    }

    private void pause(int millis) {
        notBeforeNanos = Math.max(notBeforeNanos, client.nanos() + TimeUnit.MILLISECONDS.toNanos(millis));
    }

    private void releaseOldest() {
        int bytes = inFlightSizes.remove();
        inFlightBytes -= bytes;
        client.memory().release(bytes);
    }

    private void onTransferDone() {
        releaseOldest();
        startMore();
    }

    private void fail(String reason) {
        releaseOldest();
        if (!finished) {
            finished = true;
            waiting.clear();
            onFailure.accept(reason);
        }
    }

    private final class LocalWriteListener implements WriteListener {
        private final Runnable whenDurable;

        LocalWriteListener(Runnable whenDurable) {
            this.whenDurable = whenDurable;
        }

        @Override
        public void durable() {
            whenDurable.run();
            onTransferDone();
        }

        @Override
        public void refused(Refusal why) {
            if (why == Refusal.DISK_FULL) {
                skipDiskFull();
            } else {
                RecordTransfers.this.fail("the local store " + why.reason());
            }
        }
    }
}
