package io.kvcluster.node.repair;

import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.peer.PeerFailure;
import io.kvcluster.node.peer.Received;
import io.kvcluster.node.peer.UnreadableException;
import io.kvcluster.node.replica.Held;
import io.kvcluster.node.replica.ReadListener;
import io.kvcluster.node.replica.RepairSide;
import io.kvcluster.node.replica.RepairSide.Entry;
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
final class KeyRepairs {
    private sealed interface Work {
        /** @param again whether the opposite direction has already been tried */
        record Give(Key key, int bytes, boolean again) implements Work {}

        record Take(Key key, int bytes, boolean again) implements Work {}

        record Bury(Key key, long digest) implements Work {}
    }

    private final RepairSide side;
    private final boolean suspect;
    private final String peer;
    private final RepairQueries queries;
    private final int window;
    private final RepairEvents events;
    private final boolean left;
    private final ArrayDeque<Work> waiting = new ArrayDeque<>();
    private long notBeforeNanos;
    private int underWay;
    private int repaired;
    private int unreadable;
    /** Number of records rejected by a full disk. The other transfers continue, because deletes free space. */
    private int refusedForSpace;

    private boolean damagedThere;
    private boolean sleeping;
    private boolean over = true;
    private Runnable then = () -> {};
    private Consumer<String> failed = why -> {};

    /** @param suspect whether the local replica may have lost data */
    KeyRepairs(RepairSide side, boolean suspect, String peer, RepairQueries queries, int window, RepairEvents events) {
        this(side, suspect, peer, queries, window, events, false);
    }

    /** @param left whether the local replica is draining, and may therefore only push */
    KeyRepairs(
            RepairSide side,
            boolean suspect,
            String peer,
            RepairQueries queries,
            int window,
            RepairEvents events,
            boolean left) {
        this.left = left;
        this.side = side;
        this.suspect = suspect;
        this.peer = peer;
        this.queries = queries;
        this.window = window;
        this.events = events;
    }

    int repaired() {
        return repaired;
    }

    /** Returns the number of corrupt records that the suspect local replica could not push. */
    int unreadable() {
        return unreadable;
    }

    /** Returns true if the suspect local replica skipped a record that is corrupt on the peer. */
    boolean damagedThere() {
        return damagedThere;
    }

    /** Returns false if a full disk rejected a record, so that the replicas still differ. */
    boolean isComplete() {
        return refusedForSpace == 0;
    }

    /**
     * Merges two sorted key lists and queues the necessary transfers.
     *
     * @param deletedUpTo the peer's watermark, or 0 if the peer is suspect; a local record at or below it that the peer
     *     lacks was deleted
     */
    void page(List<Entry> ours, List<KeyDigest> theirs, long deletedUpTo) {
        int mine = 0;
        int other = 0;
        while (mine < ours.size() || other < theirs.size()) {
            Key theirKey =
                    other < theirs.size() ? Key.of(theirs.get(other).getKey().toByteArray()) : null;
            int order = theirKey == null
                    ? -1
                    : mine == ours.size() ? 1 : ours.get(mine).key().compareTo(theirKey);
            if (order < 0) {
                onlyOurs(ours.get(mine++), deletedUpTo);
            } else if (order > 0) {
                KeyDigest entry = theirs.get(other++);
                waiting.add(new Work.Take(java.util.Objects.requireNonNull(theirKey), entry.getBytes(), false));
            } else if (theirs.get(other).getGreatest() == 0 && ours.get(mine).greatest() > 0) {
                onlyOurs(ours.get(mine++), deletedUpTo); // The peer has only a fence for this key, and no version.
                other++;
            } else {
                both(ours.get(mine++), theirs.get(other++));
            }
        }
    }

    /** Queues pushes for the records of a draining replica that the peer lacks. */
    void give(List<Entry> left) {
        left.forEach(entry -> waiting.add(new Work.Give(entry.key(), entry.bytes(), true)));
    }

    /**
     * Handles a key that only the local replica has. If the peer's watermark covers the record, a suspect replica
     * deletes it. A trusted replica deletes it only if its newest version is a tombstone or expires: the peer may have
     * resolved those siblings under a newer conflict policy and collected the winning tombstone. Any other record is
     * pushed, because the peer may have lost it without noticing.
     */
    private void onlyOurs(Entry entry, long deletedUpTo) {
        waiting.add(
                entry.greatest() <= deletedUpTo && (suspect || entry.deletedLast())
                        ? new Work.Bury(entry.key(), entry.digest())
                        : new Work.Give(entry.key(), entry.bytes(), false));
    }

    private void both(Entry ours, KeyDigest theirs) {
        if (ours.digest() == theirs.getDigest()) {
            return;
        }
        waiting.add(
                ours.greatest() > theirs.getGreatest()
                        ? new Work.Give(ours.key(), ours.bytes(), false)
                        : new Work.Take(ours.key(), theirs.getBytes(), false));
    }

    /** Runs the queued transfers. Exactly one callback is called, once. */
    void run(Runnable whenAll, Consumer<String> whenFailed) {
        then = whenAll;
        failed = whenFailed;
        over = false;
        more();
    }

    private void more() {
        while (!over && !sleeping && underWay < window && !waiting.isEmpty()) {
            long wait = queries.waitNanos(notBeforeNanos);
            if (wait > 0) {
                sleeping = true;
                side.loop().after(wait, () -> {
                    sleeping = false;
                    more();
                });
                return;
            }
            underWay++;
            start(waiting.remove());
        }
        if (!over && waiting.isEmpty() && underWay == 0) {
            over = true;
            then.run();
        }
    }

    private void start(Work work) {
        switch (work) {
            case Work.Give give -> give(give);
            case Work.Take take -> take(take);
            case Work.Bury bury -> side.bury(bury.key(), bury.digest(), epoch(), new Written(() -> {}));
        }
    }

    private long epoch() {
        Ring ring = queries.ring();
        return ring == null ? 0 : ring.epoch();
    }

    private void give(Work.Give give) {
        ReadListener then = new ReadListener() {
            @Override
            public void held(Held held) {
                byte[] record = held.encoded();
                if (record == null) {
                    ended(); // Removed since it was listed.
                } else {
                    send(give, record, held.digest());
                }
            }

            @Override
            public void refused(Refusal why) {
                // A corrupt local record is restored separately, so a suspect replica continues with the others.
                if (suspect && side.corrupt().contains(give.key())) {
                    unreadable++;
                    ended();
                } else if (why == Refusal.CANNOT_SAY) {
                    KeyRepairs.this.refused("a local record cannot be read");
                } else {
                    KeyRepairs.this.refused("the local store " + why.reason());
                }
            }
        };
        if (left) {
            side.readLeft(give.key(), then);
        } else {
            side.read(give.key(), epoch(), then);
        }
    }

    private void send(Work.Give give, byte[] record, long digest) {
        WriteRequest request = WriteRequest.newBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(give.key().bytes()))
                .setRecord(UnsafeByteOperations.unsafeWrap(record))
                .setWriteBack(true)
                .build();
        queries.ask(
                peer,
                side.partition(),
                PeerMessage.newBuilder().setWriteRequest(request),
                request.getSerializedSize(),
                message -> {
                    WriteAnswer answer = message.getWriteAnswer();
                    pause(answer.getPauseMillis());
                    counted();
                    boolean theyHaveMore = answer.getDigest() != digest && answer.getDigest() != 0;
                    if (theyHaveMore && !give.again()) {
                        waiting.add(new Work.Take(give.key(), give.bytes(), true));
                    }
                    ended();
                },
                why -> {
                    if (why == PeerFailure.DISK_FULL) {
                        skip();
                    } else {
                        refused("request failed: " + why);
                    }
                });
    }

    private void skip() {
        refusedForSpace++;
        ended();
    }

    private void take(Work.Take take) {
        ReadRequest request = ReadRequest.newBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(take.key().bytes()))
                .setRepair(true)
                .build();
        queries.ask(
                peer,
                side.partition(),
                PeerMessage.newBuilder().setReadRequest(request),
                take.bytes(),
                message -> taken(take, message.getReadAnswer()),
                why -> {
                    if (suspect && why == PeerFailure.RECORD_DAMAGED) {
                        damagedThere = true;
                        ended();
                    } else {
                        refused("request failed: " + why);
                    }
                });
    }

    private void taken(Work.Take take, ReadAnswer answer) {
        if (answer.getRecord().isEmpty()) {
            ended(); // Removed since it was listed.
            return;
        }
        byte[] encoded = Received.bytes(answer.getRecord());
        try {
            side.merge(take.key(), Received.record(encoded), encoded, epoch(), new Written(() -> {
                counted();
                long now = side.digest(take.key());
                if (now != answer.getDigest() && now != 0 && !take.again()) {
                    waiting.add(new Work.Give(take.key(), take.bytes(), true));
                }
            }));
        } catch (UnreadableException bad) {
            queries.unreadable(peer, bad);
            refused("the peer sent a malformed record: " + bad.getMessage());
        }
    }

    private void counted() {
        repaired++;
        events.keyRepaired();
    }

    private void pause(int millis) {
        notBeforeNanos = Math.max(notBeforeNanos, queries.nanos() + TimeUnit.MILLISECONDS.toNanos(millis));
    }

    private void ended() {
        underWay--;
        more();
    }

    private void refused(String why) {
        underWay--;
        if (!over) {
            over = true;
            waiting.clear();
            failed.accept(why);
        }
    }

    private final class Written implements WriteListener {
        private final Runnable whenDurable;

        Written(Runnable whenDurable) {
            this.whenDurable = whenDurable;
        }

        @Override
        public void durable() {
            whenDurable.run();
            ended();
        }

        @Override
        public void refused(Refusal why) {
            if (why == Refusal.DISK_FULL) {
                skip();
            } else {
                KeyRepairs.this.refused("the local store " + why.reason());
            }
        }
    }
}
