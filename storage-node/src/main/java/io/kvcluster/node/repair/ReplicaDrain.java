package io.kvcluster.node.repair;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.replica.RepairableReplica;
import io.kvcluster.node.replica.RepairableReplica.Entry;
import io.kvcluster.node.replica.RepairableReplica.Listing;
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
final class ReplicaDrain {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaDrain.class);
    private static final byte[] ROOT_NODE = {1};

    private final RepairContext setup;
    private final RepairableReplica replica;
    private final RepairClient client;
    private final RepairEvents events;
    private final Consumer<Boolean> done;
    private final List<String> receivers = new ArrayList<>();
    private int nextReceiverIndex;
    private int completedReceivers;
    private int requiredReceivers;

    /** @param done receives true if the drain completed */
    ReplicaDrain(
            RepairContext setup,
            RepairableReplica replica,
            RepairClient client,
            RepairEvents events,
            Consumer<Boolean> done) {
        this.setup = setup;
        this.replica = replica;
        this.client = client;
        this.events = events;
        this.done = done;
    }

    void start() {
        Ring ring = setup.node().rings().get();
        if (ring == null || !mustDrain(ring)) {
            done.accept(false);
            return;
        }
        if (replica.keys() == 0) {
            drop();
            return;
        }
        int partition = replica.partition();
        boolean overlapping = ring.read(partition) + ring.write(partition)
                > ring.replicas(partition).size();
        int survivors = 0;
        for (Member member : ring.replicas(partition)) {
            survivors += member.getDiskGone() ? 0 : 1;
            if (!member.getDiskGone() && client.isReachable(member.getStoreId())) {
                receivers.add(member.getStoreId());
            }
        }
        int wanted = Math.max(ring.majority(partition), overlapping ? ring.write(partition) : 0);
        requiredReceivers = Math.max(1, Math.min(wanted, survivors));
        nextReceiver();
    }

    private boolean mustDrain(Ring ring) {
        int partition = replica.partition();
        return !ring.isHolder(partition, setup.node().storeId())
                || (ring.joins(partition, setup.node().storeId()) && replica.copyEpoch() != ring.copyEpoch(partition));
    }

    // --- 1. push

    private void nextReceiver() {
        if (nextReceiverIndex < receivers.size()) {
            drainPage(receivers.get(nextReceiverIndex++), Optional.empty());
        } else if (completedReceivers >= requiredReceivers) {
            drop();
        } else {
            done.accept(false);
        }
    }

    private void drainPage(String receiver, Optional<Key> after) {
        client.runWhenAllowed(0, () -> {
            if (!(replica.listUnchecked(after, setup.config().sliceRows()) instanceof Listing.Page localPage)) {
                done.accept(false);
                return;
            }
            fetchDigests(receiver, after, localPage, new HashMap<>());
        });
    }

    /** Fetches the receiver's digests for the key range of the local page. */
    private void fetchDigests(String receiver, Optional<Key> after, Listing.Page localPage, Map<Key, Long> digests) {
        BucketRequest.Builder request =
                BucketRequest.newBuilder().setLevel(0).setNodes(UnsafeByteOperations.unsafeWrap(ROOT_NODE));
        after.ifPresent(key -> request.setAfter(UnsafeByteOperations.unsafeWrap(key.bytes())));
        client.sendRequest(
                receiver,
                replica.partition(),
                PeerMessage.newBuilder().setBucketRequest(request),
                0,
                message -> onDigests(receiver, after, localPage, digests, message.getBucketAnswer()),
                why -> nextReceiver());
    }

    private void onDigests(
            String receiver,
            Optional<Key> after,
            Listing.Page localPage,
            Map<Key, Long> digests,
            BucketAnswer response) {
        ByteString upTo = response.getUpTo();
        if (upTo.size() > Limits.KEY_BYTES) {
            nextReceiver();
            return;
        }
        Set<Key> localKeys = localPage.entries().stream().map(Entry::key).collect(Collectors.toSet());
        for (KeyDigest each : response.getKeysList()) {
            boolean wellFormed = !each.getKey().isEmpty() && each.getKey().size() <= Limits.KEY_BYTES;
            Key key = wellFormed ? Key.of(each.getKey().toByteArray()) : null;
            if (key != null && localKeys.contains(key)) {
                digests.put(key, each.getDigest());
            }
        }
        Optional<Key> peerPageEnd = upTo.isEmpty() ? Optional.empty() : Optional.of(Key.of(upTo.toByteArray()));
        boolean covers = peerPageEnd.isEmpty()
                || (localPage.upTo().isPresent()
                        && peerPageEnd.get().compareTo(localPage.upTo().get()) >= 0);
        if (covers) {
            pushMissing(receiver, localPage, digests);
        } else if (after.isPresent() && peerPageEnd.get().compareTo(after.get()) <= 0) {
            nextReceiver();
        } else {
            fetchDigests(receiver, peerPageEnd, localPage, digests);
        }
    }

    private void pushMissing(String receiver, Listing.Page localPage, Map<Key, Long> digests) {
        List<Entry> missing = new ArrayList<>();
        for (Entry entry : localPage.entries()) {
            Long theirs = digests.get(entry.key());
            if (theirs == null || theirs != entry.digest()) {
                missing.add(entry);
            }
        }
        RecordTransfers repairs = new RecordTransfers(
                replica, false, receiver, client, setup.config().window(), events, true);
        repairs.push(missing);
        repairs.run(
                () -> {
                    if (!repairs.isComplete()) {
                        nextReceiver();
                    } else if (localPage.upTo().isPresent()) {
                        drainPage(receiver, localPage.upTo());
                    } else {
                        completedReceivers++;
                        nextReceiver();
                    }
                },
                why -> nextReceiver());
    }

    // --- 2. delete, 3. start copying

    private void drop() {
        Ring ring = setup.node().rings().get();
        if (ring == null || !mustDrain(ring)) {
            done.accept(false);
        } else if (ring.joins(replica.partition(), setup.node().storeId())) {
            long move = ring.copyEpoch(replica.partition());
            LOG.info("event=copy-begins partition={} move={}", replica.partition(), move);
            replica.beginCopy(move, done);
        } else {
            LOG.info(
                    "event=partition-left partition={} replicas={} epoch={}",
                    replica.partition(),
                    completedReceivers,
                    ring.epoch());
            replica.dropAfterLeaving(done);
        }
    }
}
