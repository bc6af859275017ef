package io.kvcluster.node.repair;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.replica.RepairSide;
import io.kvcluster.node.replica.RepairSide.Entry;
import io.kvcluster.node.replica.RepairSide.Listing;
import io.kvcluster.proto.peer.BucketAnswer;
import io.kvcluster.proto.peer.BucketRequest;
import io.kvcluster.proto.peer.KeyDigest;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drains and deletes a replica that this store may not keep, because it left the partition or is joining it with old
 * data. Runs on the partition's loop.
 * <ol>
 * <li>The data is pushed to the current replicas in turn, and must reach at least a write quorum: they may lack writes
 * that few replicas acknowledged. Digests are compared first, so only differing records are sent. Receivers discard
 * versions that their watermark covers.
 * <li>The local data is deleted, if this store's current ring still requires it.
 * <li>A joining store starts copying the partition.
 * </ol>
 *
 * <p>An interrupted drain restarts from the beginning and finds the records already sent equal.
 */
final class HandOver {
    private static final Logger LOG = LoggerFactory.getLogger(HandOver.class);
    private static final byte[] EVERYTHING = {1};

    private final RepairSetup setup;
    private final RepairSide side;
    private final RepairQueries queries;
    private final RepairEvents events;
    private final Consumer<Boolean> done;
    private final List<String> receivers = new ArrayList<>();
    private int next;
    private int given;
    private int needed;

    /** @param done receives true if the drain completed */
    HandOver(RepairSetup setup, RepairSide side, RepairQueries queries, RepairEvents events, Consumer<Boolean> done) {
        this.setup = setup;
        this.side = side;
        this.queries = queries;
        this.events = events;
        this.done = done;
    }

    void start() {
        Ring ring = setup.node().rings().get();
        if (ring == null || !isToGo(ring)) {
            done.accept(false);
            return;
        }
        if (side.keys() == 0) {
            drop();
            return;
        }
        int partition = side.partition();
        boolean overlapping = ring.read(partition) + ring.write(partition)
                > ring.replicas(partition).size();
        int survivors = 0;
        for (Member member : ring.replicas(partition)) {
            survivors += member.getDiskGone() ? 0 : 1;
            if (!member.getDiskGone() && queries.reachable(member.getStoreId())) {
                receivers.add(member.getStoreId());
            }
        }
        int wanted = Math.max(ring.majority(partition), overlapping ? ring.write(partition) : 0);
        needed = Math.max(1, Math.min(wanted, survivors));
        nextReceiver();
    }

    private boolean isToGo(Ring ring) {
        int partition = side.partition();
        return !ring.isHolder(partition, setup.node().storeId())
                || (ring.joins(partition, setup.node().storeId()) && side.copyBegun() != ring.copyEpoch(partition));
    }

    // --- 1. push

    private void nextReceiver() {
        if (next < receivers.size()) {
            page(receivers.get(next++), Optional.empty());
        } else if (given >= needed) {
            drop();
        } else {
            done.accept(false);
        }
    }

    private void page(String receiver, Optional<Key> after) {
        queries.whenAffordable(0, () -> {
            if (!(side.listLeft(after, setup.config().sliceRows()) instanceof Listing.Page ours)) {
                done.accept(false);
                return;
            }
            theirs(receiver, after, ours, new HashMap<>());
        });
    }

    /** Fetches the receiver's digests for the key range of the local page. */
    private void theirs(String receiver, Optional<Key> after, Listing.Page ours, Map<Key, Long> digests) {
        BucketRequest.Builder request =
                BucketRequest.newBuilder().setLevel(0).setNodes(UnsafeByteOperations.unsafeWrap(EVERYTHING));
        after.ifPresent(key -> request.setAfter(UnsafeByteOperations.unsafeWrap(key.bytes())));
        queries.ask(
                receiver,
                side.partition(),
                PeerMessage.newBuilder().setBucketRequest(request),
                0,
                message -> listed(receiver, after, ours, digests, message.getBucketAnswer()),
                why -> nextReceiver());
    }

    private void listed(
            String receiver, Optional<Key> after, Listing.Page ours, Map<Key, Long> digests, BucketAnswer answer) {
        ByteString upTo = answer.getUpTo();
        if (upTo.size() > Limits.KEY_BYTES) {
            nextReceiver();
            return;
        }
        Set<Key> asked = ours.entries().stream().map(Entry::key).collect(Collectors.toSet());
        for (KeyDigest each : answer.getKeysList()) {
            boolean wellFormed = !each.getKey().isEmpty() && each.getKey().size() <= Limits.KEY_BYTES;
            Key key = wellFormed ? Key.of(each.getKey().toByteArray()) : null;
            if (key != null && asked.contains(key)) {
                digests.put(key, each.getDigest());
            }
        }
        Optional<Key> looked = upTo.isEmpty() ? Optional.empty() : Optional.of(Key.of(upTo.toByteArray()));
        boolean covers = looked.isEmpty()
                || (ours.upTo().isPresent()
                        && looked.get().compareTo(ours.upTo().get()) >= 0);
        if (covers) {
            give(receiver, ours, digests);
        } else if (after.isPresent() && looked.get().compareTo(after.get()) <= 0) {
            nextReceiver();
        } else {
            theirs(receiver, looked, ours, digests);
        }
    }

    private void give(String receiver, Listing.Page ours, Map<Key, Long> digests) {
        List<Entry> lacking = new ArrayList<>();
        for (Entry entry : ours.entries()) {
            Long theirs = digests.get(entry.key());
            if (theirs == null || theirs != entry.digest()) {
                lacking.add(entry);
            }
        }
        KeyRepairs repairs =
                new KeyRepairs(side, false, receiver, queries, setup.config().window(), events, true);
        repairs.give(lacking);
        repairs.run(
                () -> {
                    if (!repairs.isComplete()) {
                        nextReceiver();
                    } else if (ours.upTo().isPresent()) {
                        page(receiver, ours.upTo());
                    } else {
                        given++;
                        nextReceiver();
                    }
                },
                why -> nextReceiver());
    }

    // --- 2. delete, 3. start copying

    private void drop() {
        Ring ring = setup.node().rings().get();
        if (ring == null || !isToGo(ring)) {
            done.accept(false);
        } else if (ring.joins(side.partition(), setup.node().storeId())) {
            long move = ring.copyEpoch(side.partition());
            LOG.info("event=copy-begins partition={} move={}", side.partition(), move);
            side.beginCopy(move, done);
        } else {
            LOG.info("event=partition-left partition={} replicas={} epoch={}", side.partition(), given, ring.epoch());
            side.dropLeft(done);
        }
    }
}
