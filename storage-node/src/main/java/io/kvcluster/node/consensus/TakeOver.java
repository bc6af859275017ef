package io.kvcluster.node.consensus;

import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.peer.AnswerListener;
import io.kvcluster.node.peer.PeerFailure;
import io.kvcluster.node.peer.Received;
import io.kvcluster.node.peer.UnreadableException;
import io.kvcluster.node.replica.Held;
import io.kvcluster.node.replica.ReadListener;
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

/**
 * Promotes a key from leaderless quorums to the Raft group. The leader fences enough replicas to intersect every
 * quorum. Each fenced replica returns its record and refuses further quorum writes, so the merged responses contain
 * every acknowledged write. Confined to the partition's loop.
 */
final class TakeOver {
    private static final long ASK_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final GroupTies ties;
    private final Group group;
    private final Ring ring;
    private final int partition;
    private final boolean byOwnCopy;
    private final Key key;
    private final Term term;
    private final Listener listener;
    private final Set<String> fenced = new HashSet<>();
    /** Whether the local record is part of the merge. */
    private boolean ownRead;

    private KeyRecord merged = KeyRecord.EMPTY;
    private boolean over;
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
     * @param byOwnCopy the local replica has every acknowledged quorum write and no more are accepted, so no other
     *     replica is queried
     */
    TakeOver(GroupTies ties, Group group, Ring ring, int partition, boolean byOwnCopy, Key key, Listener listener) {
        this.ties = ties;
        this.group = group;
        this.ring = ring;
        this.partition = partition;
        this.byOwnCopy = byOwnCopy;
        this.key = key;
        this.term = group.term();
        this.listener = listener;
    }

    /**
     * Whether these replicas are enough to finish. A fence blocks the key at the quorum levels, so no replica is fenced
     * otherwise.
     */
    boolean canFinishWith(Predicate<String> available) {
        return isEnough(available);
    }

    /** @param bytes memory to reserve for the replicas' records */
    void start(long bytes) {
        reservedBytes = bytes;
        ties.memory().charge(bytes, 0);
        group.copy().hold(key, this);
        ring.holders(partition).stream().filter(this::isAsked).forEach(this::ask);
    }

    private boolean isAsked(Member member) {
        boolean counts = ties.keeps(GroupRule.FENCE_BOTH_SETS)
                || ring.replicas(partition).contains(member);
        return member.getStoreId().equals(ties.storeId()) || (counts && !byOwnCopy);
    }

    private void ask(Member member) {
        if (!isCurrent()) {
            return;
        }
        String storeId = member.getStoreId();
        if (storeId.equals(ties.storeId())) {
            group.copy().fence(key, ring.epoch(), new ReadListener() {
                @Override
                public void held(Held held) {
                    answered(member, encoded(held), true);
                }

                @Override
                public void refused(Refusal why) {
                    if (why == Refusal.DISK_FULL) {
                        readWithoutFence(member);
                    }
                    again(member);
                }
            });
            return;
        }
        PeerMessage.Builder message = PeerMessage.newBuilder()
                .setEpoch(ring.epoch())
                .setPartition(partition)
                .setFenceRequest(FenceRequest.newBuilder().setKey(UnsafeByteOperations.unsafeWrap(key.bytes())));
        ties.peers().ask(storeId, message, ties.loop(), ties.clock().nanos() + ASK_NANOS, new AnswerListener() {
            @Override
            public void answered(PeerMessage answer) {
                TakeOver.this.answered(
                        member, Received.bytes(answer.getFenceAnswer().getRecord()), true);
            }

            @Override
            public void failed(PeerFailure why) {
                again(member);
            }
        });
    }

    /**
     * The local disk has no space for a fence. The other replicas' fences may suffice, so only read the local record.
     */
    private void readWithoutFence(Member member) {
        group.copy().read(key, new ReadListener() {
            @Override
            public void held(Held held) {
                answered(member, encoded(held), false);
            }

            @Override
            public void refused(Refusal why) {}
        });
    }

    private static byte[] encoded(Held held) {
        byte[] encoded = held.encoded();
        return encoded == null ? new byte[0] : encoded;
    }

    private void again(Member member) {
        ties.loop().after(AGAIN_NANOS, () -> ask(member));
    }

    private void answered(Member member, byte[] encoded, boolean isFenced) {
        if (!isCurrent()) {
            return; // also covers a closed group, which runs no more tasks
        }
        group.run(() -> {
            if (!isCurrent()) {
                return;
            }
            KeyRecord record;
            try {
                record = encoded.length == 0 ? KeyRecord.EMPTY : Received.record(encoded);
            } catch (UnreadableException bad) {
                ties.peers().unreadable(member.getStoreId(), bad);
                again(member);
                return;
            }
            if (record.ownership() != KeyOwnership.LEADERLESS && record.ownership() != KeyOwnership.FENCED) {
                end(listener::outdated); // the group already owned the key, but that entry is not stored here yet
                return;
            }
            merged = ConflictPolicy.LAST_WRITER_WINS
                    .merge(merged, record.withOwnership(KeyOwnership.LEADERLESS))
                    .record();
            ownRead |= member.getStoreId().equals(ties.storeId());
            if (isFenced) {
                fenced.add(member.getStoreId());
            }
            if (ownRead && isEnough(fenced::contains)) {
                end(() -> listener.fenced(merged));
            }
        });
    }

    private void end(Runnable then) {
        over = true;
        ties.memory().charge(-reservedBytes, 0);
        then.run();
        group.copy().letGo(key, this);
    }

    private boolean isCurrent() {
        boolean sameTerm = group.term().equals(term) || !ties.keeps(GroupRule.TAKE_OVER_IN_ONE_TERM);
        if (!over && !(group.leads() && sameTerm && listener.isWanted())) {
            end(listener::outdated);
        }
        return !over;
    }

    private boolean isEnough(Predicate<String> chosen) {
        return byOwnCopy
                || (isEnough(chosen, ring.replicas(partition), ring.read(partition), ring.write(partition))
                        && (!ties.keeps(GroupRule.FENCE_BOTH_SETS)
                                || isEnough(
                                        chosen,
                                        ring.target(partition),
                                        ring.targetRead(partition),
                                        ring.targetWrite(partition))));
    }

    /**
     * Whether the chosen replicas intersect every majority and, if the quorums of level eventual overlap, each of its
     * read and write quorums. Replicas whose disks are lost lower the requirement to all remaining replicas.
     */
    private boolean isEnough(Predicate<String> chosen, List<Member> replicas, int read, int write) {
        int needed = Math.max(
                replicas.size() / 2 + 1,
                QuorumNeeds.of(replicas.size(), read, write).barrier());
        if (!ties.keeps(GroupRule.FENCE_EACH_QUORUM)) {
            needed--;
        }
        List<Member> left =
                replicas.stream().filter(member -> !member.getDiskGone()).toList();
        return left.stream().filter(member -> chosen.test(member.getStoreId())).count()
                >= Math.min(needed, left.size());
    }
}
