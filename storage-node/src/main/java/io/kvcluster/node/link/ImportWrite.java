package io.kvcluster.node.link;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.coordinator.HolderWrite;
import io.kvcluster.node.replica.ImportedRecords;
import io.kvcluster.node.replica.PartitionReplica;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.QuorumNeeds;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates the import of one record on a replica of its partition. It succeeds once the record is durable on a
 * majority, during a move of both replica sets. Confined to the partition's loop.
 */
final class ImportWrite implements ImportedRecords.Listener, HolderWrite.Listener {
    /** The result of a probe whose version this cluster has deleted. */
    static final String DELETED = "deleted";

    /**
     * A validated record from the other cluster.
     *
     * @param probe the record is only compared, for a {@link RecopySweep}
     */
    record Item(String linkId, Key key, KeyRecord record, boolean probe) {}

    private final LinkServices services;
    private final Ring ring;
    private final int partition;
    private final Item item;
    private final Consumer<String> done;
    private final List<Member> stored = new ArrayList<>(3);
    private final List<Member> missed = new ArrayList<>(0);
    private byte[] encoded = {};
    private String failure = "";
    private boolean succeeded;

    /** @param done receives the cause of a failure, or an empty string */
    ImportWrite(LinkServices services, Ring ring, int partition, Item item, Consumer<String> done) {
        this.services = services;
        this.ring = ring;
        this.partition = partition;
        this.item = item;
        this.done = done;
    }

    void start() {
        if (!ring.link().accepts(item.linkId())
                || !ring.coordinates(partition, services.node().storeId())) {
            done.accept("the ring has changed");
        } else if (!services.reachesMajority(ring.replicas(partition))) {
            // This also keeps an isolated member that has missed a promotion from storing records of the old primary.
            done.accept("too few replicas of partition " + partition + " are reachable");
        } else if (item.probe()) {
            done.accept(new ImportedRecords(replica(), services.policies())
                    .wasDeleted(
                            item.key(),
                            item.record().siblings().getFirst().dot(),
                            services.repair().watermark(partition),
                            services.millis(),
                            ring.epoch())
                    .map(deleted -> deleted ? DELETED : "")
                    .orElse("a replica of partition " + partition + " is being repaired"));
        } else if (!services.hlc().tryObserve(item.record().greatestHlc())) {
            // Must: the clock passes the record's timestamp. Otherwise, later writes would lose to it.
            done.accept("its timestamp is ahead of the receiver's clock; synchronize the clocks of both clusters");
        } else {
            new ImportedRecords(replica(), services.policies())
                    .merge(
                            item.key(),
                            item.record(),
                            ring.link().isRecopying() ? 0 : services.repair().watermark(partition),
                            ring.epoch(),
                            this);
        }
    }

    private PartitionReplica replica() {
        return services.replicas().get(partition);
    }

    @Override
    public void refused(Refusal why) {
        done.accept("a replica of partition " + partition + " " + why.reason());
    }

    @Override
    public void onMerged(@Nullable KeyRecord merged) {
        Ring current = services.ring();
        if (current == null || !current.link().accepts(item.linkId())) {
            done.accept("the ring has changed");
        } else if (merged == null) {
            done.accept("");
        } else {
            encoded = RecordCodec.encode(merged);
            ring.holders(partition).forEach(holder -> send(holder, merged));
        }
    }

    private void send(Member holder, KeyRecord merged) {
        HolderWrite response = new HolderWrite(holder, this);
        if (services.isSelf(holder) && ring.link().isRecopying()) {
            replica().recopy(item.key(), merged, encoded, ring.epoch(), response);
            return;
        }
        if (services.isSelf(holder)) {
            replica().writeBack(item.key(), merged, encoded, ring.epoch(), false, response);
            return;
        }
        PeerMessage.Builder request = HolderWrite.request(ring, partition, item.key(), encoded, item.linkId());
        long deadline = services.nanos() + services.settings().requestTimeout().toNanos();
        services.node()
                .peers()
                .sendRequest(holder.getStoreId(), request, services.loopOf(partition), deadline, response);
    }

    private void onResult() {
        if (!succeeded && hasQuorum(ring.needs(partition)) && hasQuorum(ring.targetNeeds(partition))) {
            succeeded = true;
            done.accept("");
        }
        if (stored.size() + missed.size() == ring.holders(partition).size()) {
            if (succeeded) {
                missed.forEach(this::catchUp);
            } else {
                done.accept(failure);
            }
        }
    }

    private boolean hasQuorum(QuorumNeeds set) {
        // Must: hints and repair cannot complete a recopy, because they drop records below the watermark.
        return set.count(stored::contains) >= (ring.link().isRecopying() ? set.size() : set.majority());
    }

    private void catchUp(Member holder) {
        if (services.isSelf(holder)) {
            services.missed().markDirty(partition, stored.getFirst().getStoreId());
        } else {
            services.missed()
                    .storeHint(partition, item.key(), encoded, item.record().greatestHlc(), holder.getStoreId());
        }
    }

    @Override
    public void onStored(Member holder) {
        stored.add(holder);
        onResult();
    }

    @Override
    public void onFailed(Member holder, boolean diskFull, String cause) {
        if (diskFull || failure.isEmpty()) {
            failure = "member " + holder.getName()
                    + (diskFull
                            ? " has a full disk; increase its cluster's spec.storage.size"
                            : " failed (" + cause + ")");
        }
        missed.add(holder);
        onResult();
    }
}
