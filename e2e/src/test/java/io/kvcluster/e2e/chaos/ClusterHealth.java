package io.kvcluster.e2e.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.ring.Ring;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Compares a cluster with its desired shape, by the published ring and the status of each node, without the operator's status. */
final class ClusterHealth {
    private final Cluster cluster;

    ClusterHealth(Cluster cluster) {
        this.cluster = cluster;
    }

    /**
     * The desired shape of a ring.
     *
     * @param read the read quorum of level eventual
     * @param write the write quorum of level eventual
     */
    record Shape(int members, int replicationFactor, int read, int write) {
        /** Returns a shape with the default majority quorums. */
        static Shape of(int members, int copies) {
            return new Shape(members, copies, copies / 2 + 1, copies / 2 + 1);
        }
    }

    /** Returns true if every member of the ring serves and sees every other. */
    boolean isHealthy() {
        return cluster.ring().filter(ring -> memberProblems(ring).isEmpty()).isPresent();
    }

    /** Returns true if the ring has this many members, in any state. */
    boolean hasMembers(int count) {
        return cluster.ring().filter(ring -> ring.members().size() == count).isPresent();
    }

    String describe() {
        return cluster.ring()
                .map(ring -> "epoch " + ring.epoch() + ", " + memberProblems(ring))
                .orElse("no ring");
    }

    private List<String> memberProblems(Ring ring) {
        Map<String, NodeClient> nodes =
                cluster.nodes().stream().collect(Collectors.toMap(NodeClient::name, node -> node, (one, _) -> one));
        Set<String> needed = ring.members().stream()
                .filter(member -> member.getState() != MemberState.REPLACED)
                .map(Member::getStoreId)
                .collect(Collectors.toSet());
        List<String> lacking = new ArrayList<>();
        for (Member member : ring.members()) {
            NodeClient node = nodes.get(member.getName());
            if (!needed.contains(member.getStoreId())) {
                continue;
            }
            if (node == null || !node.isReady()) {
                lacking.add(member.getName() + " does not serve");
                continue;
            }
            Set<String> unseen = new HashSet<>(needed);
            unseen.removeAll(seenBy(node));
            if (!unseen.isEmpty()) {
                lacking.add(member.getName() + " does not see " + unseen);
            }
        }
        return lacking;
    }

    private static Set<String> seenBy(NodeClient node) {
        try {
            return node.getPath("/nodes")
                    .json()
                    .path("nodes")
                    .valueStream()
                    .filter(seen -> seen.path("status").asText().equals("UP"))
                    .map(seen -> seen.path("storeId").asText())
                    .collect(Collectors.toSet());
        } catch (UncheckedIOException _) {
            return Set.of();
        }
    }

    /**
     * Returns true if the ring and the pod count match the shape. Ignores readiness, because a node fault may be in
     * progress.
     */
    boolean hasShape(Shape shape) {
        return cluster.ring().filter(ring -> flaws(ring, shape).isEmpty()).isPresent()
                && cluster.pods().size() == shape.members();
    }

    private boolean hasPods(int count) {
        return cluster.pods().size() == count && cluster.pods().stream().allMatch(Cluster::isReady);
    }

    /** Returns the differences between the cluster and the shape. */
    List<String> flaws(Shape shape) {
        Optional<Ring> ring = cluster.ring();
        if (ring.isEmpty()) {
            return List.of("there is no ring");
        }
        List<String> flaws = new ArrayList<>(flaws(ring.get(), shape));
        flaws.addAll(memberProblems(ring.get()));
        if (!hasPods(shape.members())) {
            flaws.add("pods are " + cluster.podNames() + ", not " + shape.members() + " that are ready");
        }
        if (cluster.claims().size() != shape.members()) {
            flaws.add(cluster.claims().size() + " PVCs, expected " + shape.members());
        }
        checkOwnership(ring.get(), flaws);
        return flaws;
    }

    private static List<String> flaws(Ring ring, Shape shape) {
        List<String> flaws = new ArrayList<>();
        if (ring.members().size() != shape.members()
                || !ring.members().stream().allMatch(member -> member.getState() == MemberState.NORMAL)) {
            flaws.add("members are "
                    + ring.members().stream()
                            .map(member -> member.getName() + " " + member.getState())
                            .toList());
        }
        for (int p = 0; p < ring.partitions(); p++) {
            if (ring.moves(p)) {
                flaws.add("partition " + p + " moves");
            }
            if (ring.replicas(p).size() != shape.replicationFactor()
                    || ring.read(p) != shape.read()
                    || ring.write(p) != shape.write()) {
                flaws.add("partition " + p + " has " + ring.replicas(p).size() + " replicas and quorums " + ring.read(p)
                        + "/" + ring.write(p));
            }
        }
        return flaws;
    }

    /** Checks that each node reports as many partitions as the ring assigns to it. */
    private void checkOwnership(Ring ring, List<String> flaws) {
        Map<String, Integer> reported = new HashMap<>();
        for (NodeClient node : cluster.nodes()) {
            for (JsonNode seen : node.getPath("/nodes").json().path("nodes")) {
                if (seen.path("name").asText().equals(node.name())) {
                    reported.put(
                            seen.path("storeId").asText(),
                            seen.path("partitions").asInt());
                }
            }
        }
        for (Member member : ring.members()) {
            int owned = ring.partitionsOf(member.getStoreId()).size();
            if (reported.getOrDefault(member.getStoreId(), -1) != owned) {
                flaws.add(member.getName() + " reports " + reported.get(member.getStoreId())
                        + " partitions, but the ring assigns it " + owned);
            }
        }
    }
}
