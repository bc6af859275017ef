package io.kvcluster.node.repair;

import io.kvcluster.node.replica.MerkleTree;
import io.kvcluster.node.replica.RepairableReplica;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.TreeAnswer;
import io.kvcluster.proto.peer.TreeRequest;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;

/**
 * Descends two Merkle trees level by level to find the differing nodes. Stops at the level where nodes have few keys,
 * because listing those is cheaper than comparing sixteen children.
 */
final class TreeDescent {
    private static final int NODES_PER_REQUEST = 256;
    private static final int KEYS_PER_NODE = 4;

    private final RepairSession session;
    private final RepairableReplica replica;
    private final boolean suspect;
    private final long keys;

    /** @param peerKeys the number of keys in the peer's replica */
    TreeDescent(RepairSession session, RepairableReplica replica, boolean suspect, long peerKeys) {
        this.session = session;
        this.replica = replica;
        this.suspect = suspect;
        this.keys = Math.max(replica.keys(), peerKeys);
    }

    /**
     * @param found receives the differing nodes of one level, or none if the trees have become equal; not called if the
     *     session fails
     */
    void start(Consumer<RepairableReplica.Nodes> found) {
        descend(0, List.of(0), found);
    }

    private void descend(int level, List<Integer> differing, Consumer<RepairableReplica.Nodes> found) {
        if (differing.isEmpty() || deepEnough(level)) {
            BitSet at = new BitSet();
            differing.forEach(at::set);
            found.accept(new RepairableReplica.Nodes(level, at));
        } else {
            requestChildren(level, differing, 0, new ArrayList<>(), found);
        }
    }

    private boolean deepEnough(int level) {
        return level == replica.tree().depth() - 1
                || keys <= (long) KEYS_PER_NODE * replica.tree().width(level);
    }

    private void requestChildren(
            int level,
            List<Integer> nodes,
            int from,
            List<Integer> differingChildren,
            Consumer<RepairableReplica.Nodes> found) {
        if (from >= nodes.size()) {
            descend(level + 1, differingChildren, found);
            return;
        }
        List<Integer> requested = nodes.subList(from, Math.min(nodes.size(), from + NODES_PER_REQUEST));
        TreeRequest request = TreeRequest.newBuilder()
                .setSuspect(suspect)
                .setLevel(level)
                .addAllNodes(requested)
                .build();
        session.sendRequest(PeerMessage.newBuilder().setTreeRequest(request), message -> {
            TreeAnswer response = message.getTreeAnswer();
            session.pause(response.getPauseMillis());
            if (session.failIfTreeDiscarded()) {
                return;
            }
            if (!compare(level, requested, response, differingChildren)) {
                session.fail("the peer returned the wrong number of tree nodes");
                return;
            }
            requestChildren(level, nodes, from + requested.size(), differingChildren, found);
        });
    }

    private boolean compare(int level, List<Integer> requested, TreeAnswer response, List<Integer> differingChildren) {
        MerkleTree ours = replica.tree();
        int at = 0;
        for (int node : requested) {
            int children = ours.children(level, node);
            if (at + children > response.getChildrenCount()) {
                return false;
            }
            for (int child = 0; child < children; child++, at++) {
                int index = node * MerkleTree.FAN_OUT + child;
                if (response.getChildren(at) != ours.node(level + 1, index)) {
                    differingChildren.add(index);
                }
            }
        }
        return at == response.getChildrenCount();
    }
}
