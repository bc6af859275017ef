package io.kvcluster.node.warmup;

import io.kvcluster.proto.ring.Defaults;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.change.RingChange;
import io.kvcluster.security.SecurityVolume;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Three temporary nodes with their own ring, directories and ports. Not thread-safe. */
final class ScratchCluster {
    static final String NAME = "warm-up";

    private static final String ID = "11111111-1111-4111-8111-111111111111";
    private static final int NODES = 3;

    private final List<ScratchNode> nodes = new ArrayList<>();

    /** Starts the nodes, and gives them their ring as the operator would. */
    Ring start(
            ScratchNode.Starter starter, Path directory, Optional<SecurityVolume> security, Consumer<Throwable> failed)
            throws Exception {
        List<RingChange.NewMember> members = new ArrayList<>();
        Map<String, String> addresses = new HashMap<>();
        for (int i = 0; i < NODES; i++) {
            ScratchNode node = starter.start(i, directory.resolve("node-" + i), security, failed);
            nodes.add(node);
            members.add(
                    new RingChange.NewMember(node.name(), node.storeId(), node.incarnation(), address(node), "" + i));
            addresses.put(node.storeId(), address(node));
        }
        Defaults defaults = Defaults.newBuilder()
                .setConsistency("eventual")
                .setConflictResolution("LastWriterWins")
                .setDurability("Fsync")
                .build();
        RingChange.Result first = RingChange.first(
                new RingChange.InitialRing(NAME, ID, members, NODES, 2, 2, ScratchNode.PARTITIONS, defaults));
        if (!(first instanceof RingChange.Created created)) {
            throw new IllegalStateException("failed to create the ring: " + first);
        }
        Ring ring = RingChange.withSharedLogs(created.ring());
        nodes.forEach(node -> node.join(ring.table(), addresses));
        return ring;
    }

    private static String address(ScratchNode node) {
        return ScratchNode.HOST + ":" + node.ports().peer();
    }

    List<ScratchNode> nodes() {
        return nodes;
    }

    boolean isReady() {
        return nodes.stream().allMatch(ScratchNode::isReady);
    }

    /** Blocks. Another thread does the work, because a cancellation that interrupted it would leave nodes running. */
    void discard() {
        while (!nodes.isEmpty()) {
            ScratchNode node = nodes.removeLast();
            CompletableFuture.runAsync(
                            () -> discard(node),
                            task -> Thread.ofPlatform()
                                    .name("warm-up-discard")
                                    .daemon()
                                    .start(task))
                    .join();
        }
    }

    private static void discard(ScratchNode node) {
        try {
            node.discard();
        } catch (InterruptedException unexpected) {
            throw new IllegalStateException(unexpected);
        }
    }
}
