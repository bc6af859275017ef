package io.kvcluster.node.repair;

import io.kvcluster.node.replica.MerkleTree;
import io.kvcluster.node.replica.RepairSide;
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
    private static final int NODES_PER_QUESTION = 256;
    private static final int KEYS_PER_NODE = 4;

    private final Exchange exchange;
    private final RepairSide side;
    private final boolean suspect;
    private final long keys;

    /** @param theirKeys the number of keys in the peer's replica */
    TreeDescent(Exchange exchange, RepairSide side, boolean suspect, long theirKeys) {
        this.exchange = exchange;
        this.side = side;
        this.suspect = suspect;
        this.keys = Math.max(side.keys(), theirKeys);
    }

    /**
     * @param found receives the differing nodes of one level, or none if the trees have become equal; not called if the
     *     session fails
     */
    void start(Consumer<RepairSide.Nodes> found) {
        descend(0, List.of(0), found);
    }

    private void descend(int level, List<Integer> differing, Consumer<RepairSide.Nodes> found) {
        if (differing.isEmpty() || deepEnough(level)) {
            BitSet at = new BitSet();
            differing.forEach(at::set);
            found.accept(new RepairSide.Nodes(level, at));
        } else {
            ask(level, differing, 0, new ArrayList<>(), found);
        }
    }

    private boolean deepEnough(int level) {
        return level == side.tree().depth() - 1
                || keys <= (long) KEYS_PER_NODE * side.tree().width(level);
    }

    private void ask(int level, List<Integer> nodes, int from, List<Integer> below, Consumer<RepairSide.Nodes> found) {
        if (from >= nodes.size()) {
            descend(level + 1, below, found);
            return;
        }
        List<Integer> asked = nodes.subList(from, Math.min(nodes.size(), from + NODES_PER_QUESTION));
        TreeRequest request = TreeRequest.newBuilder()
                .setSuspect(suspect)
                .setLevel(level)
                .addAllNodes(asked)
                .build();
        exchange.ask(PeerMessage.newBuilder().setTreeRequest(request), message -> {
            TreeAnswer answer = message.getTreeAnswer();
            exchange.pause(answer.getPauseMillis());
            if (!compare(level, asked, answer, below)) {
                exchange.fail("the peer returned the wrong number of tree nodes");
                return;
            }
            ask(level, nodes, from + asked.size(), below, found);
        });
    }

    private boolean compare(int level, List<Integer> asked, TreeAnswer answer, List<Integer> below) {
        MerkleTree ours = side.tree();
        int at = 0;
        for (int node : asked) {
            int children = ours.children(level, node);
            if (at + children > answer.getChildrenCount()) {
                return false;
            }
            for (int child = 0; child < children; child++, at++) {
                int index = node * MerkleTree.FAN_OUT + child;
                if (answer.getChildren(at) != ours.node(level + 1, index)) {
                    below.add(index);
                }
            }
        }
        return at == answer.getChildrenCount();
    }
}
