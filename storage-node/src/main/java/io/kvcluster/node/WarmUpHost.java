package io.kvcluster.node;

import io.kvcluster.node.peer.PeerNetwork;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.memory.MemoryBudget;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.node.storage.StorageReport;
import io.kvcluster.node.warmup.WarmUp;
import io.kvcluster.node.warmup.WarmUpRun;
import io.kvcluster.proto.admin.NodeStatus.Phase;
import java.util.List;

/**
 * The facts about a node and its peers that decide when its warm-up ends. Thread-safe.
 *
 * @param restored whether the cluster's first data comes from a backup
 */
record WarmUpHost(NodeCore core, NodeHealth health, boolean restored) implements WarmUp.Host {

    /**
     * Keys that clients write to a new cluster during its first warm-up do not count. Those clients reach the node without
     * its readiness, and are being served.
     */
    boolean hasData() {
        StorageReport storage = core.store().report();
        boolean firstWarmUp = health.warmingUp() && core.store().recovery().lastLsn() == 0 && !restored;
        return !firstWarmUp && (storage.keys() > 0 || !storage.indexReady());
    }

    @Override
    public boolean clientsAreWaiting() {
        PeerNetwork peers = core.peers();
        return peers.reports().stream()
                        .noneMatch(peer -> peer.ready() && !peer.warmingUp() && peers.isReachable(peer.storeId()))
                && (hasData() || peers.anyPeerHasData());
    }

    @Override
    public boolean awaitsFirstHeartbeat() {
        return core.peers().awaitsFirstHeartbeat();
    }

    @Override
    public boolean isUnlinkedAfterTimeout() {
        return core.peers().isUnlinkedAfterTimeout();
    }

    @Override
    public List<Loop> coreLoops() {
        return core.loops();
    }

    @Override
    public boolean isCatchingUp() {
        // Repair takes seconds to compare the replicas, even if they are empty.
        return core.groups().health().catchingUp()
                || (core.peers().anyPeerHasData() && !core.repair().hasCaughtUp());
    }

    @Override
    public boolean isStopping() {
        return health.current().phase() == Phase.DRAINING;
    }

    @Override
    public boolean lacksMemory() {
        MemoryBudget memory = core.memory();
        return memory.unusedBytes() + memory.account(MemoryUse.WARM_UP).used() < WarmUpRun.MEMORY_BYTES;
    }
}
