package io.kvcluster.node.consensus;

import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.peer.PeerFailure;
import io.kvcluster.node.peer.PeerResponseListener;
import io.kvcluster.node.peer.PeerValueDecoder;
import io.kvcluster.node.replica.ReadListener;
import io.kvcluster.node.replica.RecordView;
import io.kvcluster.node.version.ConflictPolicy;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.proto.peer.FenceRequest;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.raft.Term;
import io.kvcluster.ring.QuorumNeeds;
import io.kvcluster.ring.Ring;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Promotes a key from leaderless quorums to the Raft group. The leader fences enough replicas to intersect every
 * quorum. Each fenced replica returns its record and refuses further quorum writes, so the merged responses contain
 * every acknowledged write. Confined to the partition's loop.
 */
final class KeyPromotion {
    private static final long REQUEST_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final RaftContext context;
    private final PartitionLog replica;
    private final Ring ring;
    private final int partition;
    private final boolean localOnly;
    private final Key key;
    private final Term term;
    private final Listener listener;
    private final Set<String> fenced = new HashSet<>();
    /** Whether the local record is part of the merge. */
    private boolean localRead;

    /** The local replica, while it waits for replicas with full disks. Its fence would block the key if they refuse. */
    private @Nullable Member fencedLast;

    private KeyRecord merged = KeyRecord.EMPTY;
    private boolean finished;
    private long reservedBytes;

    interface Listener {
        /** An operation still waits for the key. */
        boolean isWanted();

        /**
         * Only the group can write the key from now on.
         *
         * @param merged includes every acknowledged quorum write
         */
        void fenced(KeyRecord merged);

        /**
         * The promotion was abandoned, because the leader or the ring changed or the key is already promoted. Waiting
         * operations must retry.
         */
        void outdated();
    }

    /**
     * @param localOnly the local replica has every acknowledged quorum write and no more are accepted, so no other
     *     replica is queried
     */
    KeyPromotion(
            RaftContext context,
            PartitionLog replica,
            Ring ring,
            int partition,
            boolean localOnly,
            Key key,
            Listener listener) {
        this.context = context;
        this.replica = replica;
        this.ring = ring;
        this.partition = partition;
        this.localOnly = localOnly;
        this.key = key;
        this.term = replica.term();
        this.listener = listener;
    }

    /**
     * Whether these replicas are enough to finish. Check this before fencing, because an unfinished promotion blocks the key's quorum writes.
     */
    boolean canFinishWith(Predicate<String> available) {
        return isEnough(available);
    }

    /** @param bytes memory to reserve for the replicas' records */
    void start(long bytes) {
        reservedBytes = bytes;
        context.memory().charge(bytes, 0);
        replica.stateMachine().beginPromotion(key, this);
        // During a move, the holders include the target replicas, which must be fenced too.
        List<Member> holders = ring.holders(partition);
        if (!localOnly && !isEnough(store -> isLocal(store) || !context.peers().isDiskFull(store))) {
            fencedLast = holders.stream()
                    .filter(member -> isLocal(member.getStoreId()))
                    .findFirst()
                    .orElse(null);
        }
        holders.stream()
                .filter(member -> needsFence(member) && !member.equals(fencedLast))
                .forEach(this::requestFence);
    }

    private boolean isLocal(String storeId) {
        return storeId.equals(context.storeId());
    }

    private boolean needsFence(Member member) {
        return member.getStoreId().equals(context.storeId()) || !localOnly;
    }

    private void requestFence(Member member) {
        if (!isCurrent()) {
            return;
        }
        String storeId = member.getStoreId();
        if (storeId.equals(context.storeId())) {
            replica.stateMachine().fence(key, ring.epoch(), new ReadListener() {
                @Override
                public void onRecord(RecordView held) {
                    onResponse(member, encoded(held), true);
                }

                @Override
                public void refused(Refusal why) {
                    if (why == Refusal.DISK_FULL) {
                        readWithoutFence(member);
                    }
                    retryLater(member);
                }
            });
            return;
        }
        PeerMessage.Builder message = PeerMessage.newBuilder()
                .setEpoch(ring.epoch())
                .setPartition(partition)
                .setFenceRequest(FenceRequest.newBuilder().setKey(UnsafeByteOperations.unsafeWrap(key.bytes())));
        context.peers()
                .sendRequest(
                        storeId,
                        message,
                        context.loop(),
                        context.clock().nanos() + REQUEST_TIMEOUT_NANOS,
                        new PeerResponseListener() {
                            @Override
                            public void onResponse(PeerMessage response) {
                                KeyPromotion.this.onResponse(
                                        member,
                                        PeerValueDecoder.bytes(
                                                response.getFenceAnswer().getRecord()),
                                        true);
                            }

                            @Override
                            public void onFailure(PeerFailure why) {
                                retryLater(member);
                            }
                        });
    }

    /**
     * The local disk has no space for a fence. The other replicas' fences may suffice, so only read the local record.
     */
    private void readWithoutFence(Member member) {
        replica.stateMachine().read(key, new ReadListener() {
            @Override
            public void onRecord(RecordView held) {
                onResponse(member, encoded(held), false);
            }

            @Override
            public void refused(Refusal why) {}
        });
    }

    private static byte[] encoded(RecordView held) {
        byte[] encoded = held.encoded();
        return encoded == null ? new byte[0] : encoded;
    }

    private void retryLater(Member member) {
        context.loop().schedule(RETRY_NANOS, () -> requestFence(member));
    }

    private void onResponse(Member member, byte[] encoded, boolean isFenced) {
        if (!isCurrent()) {
            return; // also covers a closed group, which runs no more tasks
        }
        replica.run(() -> {
            if (!isCurrent()) {
                return;
            }
            KeyRecord record;
            try {
                record = encoded.length == 0 ? KeyRecord.EMPTY : PeerValueDecoder.record(encoded);
            } catch (MalformedMessageException bad) {
                context.peers().reportMalformed(member.getStoreId(), bad);
                retryLater(member);
                return;
            }
            if (record.ownership() != KeyOwnership.LEADERLESS && record.ownership() != KeyOwnership.FENCED) {
                finish(listener::outdated); // the group already owned the key, but that entry is not stored here yet
                return;
            }
            merged = ConflictPolicy.LAST_WRITER_WINS
                    .merge(merged, record.withOwnership(KeyOwnership.LEADERLESS))
                    .record();
            localRead |= member.getStoreId().equals(context.storeId());
            if (isFenced) {
                fenced.add(member.getStoreId());
            }
            Member local = fencedLast;
            if (local != null && isEnough(store -> isLocal(store) || fenced.contains(store))) {
                fencedLast = null;
                requestFence(local);
            } else if (localRead && isEnough(fenced::contains)) {
                finish(() -> listener.fenced(merged));
            }
        });
    }

    private void finish(Runnable then) {
        finished = true;
        context.memory().charge(-reservedBytes, 0);
        then.run();
        replica.stateMachine().endPromotion(key, this);
    }

    /** Responses from an earlier term are unusable: another leader may have promoted and changed the key since. */
    private boolean isCurrent() {
        boolean sameTerm = replica.term().equals(term);
        if (!finished && !(replica.isLeader() && sameTerm && listener.isWanted())) {
            finish(listener::outdated);
        }
        return !finished;
    }

    private boolean isEnough(Predicate<String> chosen) {
        return localOnly || (isEnough(chosen, ring.needs(partition)) && isEnough(chosen, ring.targetNeeds(partition)));
    }

    private static boolean isEnough(Predicate<String> chosen, QuorumNeeds set) {
        return set.hasSurvivors(set.fence(), member -> chosen.test(member.getStoreId()));
    }
}
