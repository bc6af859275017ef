package io.kvcluster.node;

import io.kvcluster.node.config.NodeConfig;
import io.kvcluster.node.membership.RingDecision;
import io.kvcluster.node.storage.StoreIdentity;
import io.kvcluster.node.storage.StoredMembership;
import io.kvcluster.node.storage.log.Durability;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.change.StandaloneRing;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** Does the operator's work for a standalone node (ADR 66). */
final class Standalone {
    private Standalone() {}

    /**
     * <b>Must</b>: call before the store is opened. A member's store has only a part of its cluster's data, and writes
     * that it accepted alone would later spread to the cluster.
     *
     * @throws IOException if the store is of a member and the node is standalone, or the reverse
     */
    static void requireSameKind(StoredMembership stored, NodeConfig config) throws IOException {
        boolean wasStandalone = stored.clusterId().equals(StandaloneRing.clusterId(stored.storeId()));
        if (wasStandalone == config.standalone().isPresent()) {
            return;
        }
        throw new IOException("the store in " + config.dataDir() + " belongs to "
                + (wasStandalone
                        ? "a standalone node, but KV_CLUSTER makes this node a member of a cluster"
                        : "a member of the cluster " + stored.clusterId()
                                + ", but this node is standalone because KV_CLUSTER is not set")
                + "; use an empty volume, and copy the data with kv export and kv import");
    }

    /** Gives a new store its ring, and updates that of an earlier release. Call after {@link NodeCore#start}. Blocks. */
    static void publishRing(NodeCore core, int partitions, Durability durability) throws IOException {
        int fsyncMillis = durability instanceof Durability.Periodic(long millis) ? (int) millis : 0;
        StoreIdentity store = core.store().identity();
        CompletableFuture<RingDecision> decision = new CompletableFuture<>();
        // The first task follows the loading of the stored ring, and the second one the listeners of the new ring.
        core.ringLoop().post(() -> {
            Ring stored = core.keeper().current();
            Ring ring = stored == null
                    ? StandaloneRing.first(store.storeIdText(), store.incarnation(), partitions, fsyncMillis)
                    : StandaloneRing.updated(stored, fsyncMillis);
            core.keeper()
                    .offer(
                            ring.table(),
                            "this standalone node",
                            result -> core.ringLoop().post(() -> decision.complete(result)));
        });
        if (decision.join() instanceof RingDecision.Refused refused) {
            throw new IOException("failed to publish the ring: " + refused.reason());
        }
    }
}
