package io.kvcluster.client;

import io.kvcluster.proto.kv.NodeView;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of the client's view of the cluster.
 *
 * @param ring empty until a valid ring is received; until then, requests go to any node
 * @param nodesByStore the node of each member, by store ID
 * @param views the member states from the latest refresh
 */
record Topology(Optional<Ring> ring, Map<String, Node> nodesByStore, List<NodeView> views) {
    static final Topology UNKNOWN = new Topology(Optional.empty(), Map.of(), List.of());

    Topology {
        nodesByStore = Map.copyOf(nodesByStore);
        views = List.copyOf(views);
    }

    long epoch() {
        return ring.map(Ring::epoch).orElse(0L);
    }

    /** Returns the node of the member with this name, or null. */
    @Nullable Node node(String name) {
        return ring.stream()
                .flatMap(known -> known.members().stream())
                .filter(member -> member.getName().equals(name))
                .map(member -> nodesByStore.get(member.getStoreId()))
                .findFirst()
                .orElse(null);
    }

    /** Returns whether the ring is known and every member that is reported as up is connected. */
    boolean isConnected() {
        return ring.isPresent()
                && views.stream()
                        .filter(NodeView::getUp)
                        .map(view -> nodesByStore.get(view.getStoreId()))
                        .allMatch(node -> node == null || node.isReady());
    }

    /** Returns the addresses of the matching members by name, in ring order. */
    Map<String, Address> addresses(Predicate<Node> which) {
        Map<String, Address> addresses = new LinkedHashMap<>();
        for (Member member : ring.map(Ring::members).orElse(List.of())) {
            Node node = nodesByStore.get(member.getStoreId());
            if (node != null && which.test(node)) {
                addresses.put(member.getName(), node.address());
            }
        }
        return addresses;
    }
}
