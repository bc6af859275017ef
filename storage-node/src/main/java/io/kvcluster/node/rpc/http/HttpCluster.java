package io.kvcluster.node.rpc.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.rpc.ClientRing;
import io.kvcluster.node.rpc.ClusterView;
import io.kvcluster.node.rpc.NodeInfo;
import io.kvcluster.node.rpc.Problem;
import io.kvcluster.proto.kv.GetMappingResponse;
import io.kvcluster.proto.kv.MovingTo;
import io.kvcluster.proto.kv.NodeView;
import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.ring.RingJson;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Serves /mapping, /nodes and /ring from the node's published snapshots. */
final class HttpCluster {
    private static final String INCLUDE = "include";
    private static final String RECOVERY = "recovery";
    private static final String LINK = "link";

    private final NodeInfo info;
    private final ClusterView cluster;

    HttpCluster(NodeInfo info, ClusterView cluster) {
        this.info = info;
        this.cluster = cluster;
    }

    HttpReply mapping(HttpCall call) {
        HttpQuery.Parameters query = call.query().read(List.of(HttpParameters.KEY, HttpParameters.KEY_ENCODING));
        call.body().requireAbsent("GET");
        Key key = HttpParameters.keyInUrl(query.raw(HttpParameters.KEY).orElse(""), true, query);
        Optional<GetMappingResponse> mapping = cluster.mapping(key);
        if (mapping.isEmpty()) {
            return HttpProblems.toResponse(Problem.noRing());
        }
        ObjectNode json = HttpJson.newObject();
        HttpResults.key(key, json);
        json.put("partition", mapping.get().getPartition());
        json.put("ringEpoch", mapping.get().getRingEpoch());
        List<NodeView> replicas = mapping.get().getReplicasList();
        if (!replicas.isEmpty()) {
            node(replicas.getFirst(), json.putObject("primary"));
        }
        ArrayNode all = json.putArray("replicas");
        replicas.forEach(replica -> node(replica, all.addObject()));
        if (!mapping.get().getLeader().isEmpty()) {
            json.put("leader", mapping.get().getLeader());
        }
        if (mapping.get().hasMove()) {
            move(mapping.get().getMove(), json.putObject("move"));
        }
        return HttpReply.json(200, HttpJson.write(json));
    }

    HttpReply nodes(HttpCall call) {
        call.query().read(List.of());
        call.body().requireAbsent("GET");
        ObjectNode json = HttpJson.newObject();
        json.put("asked", info.name());
        json.put("ringEpoch", cluster.ring().map(RingTable::getEpoch).orElse(0L));
        ArrayNode nodes = json.putArray("nodes");
        cluster.nodes().forEach(node -> node(node, nodes.addObject()));
        return HttpReply.json(200, HttpJson.write(json));
    }

    /** Returns the ring as canonical JSON, the form that its hash covers. */
    HttpReply ring(HttpCall call) {
        String include = call.query().read(List.of(INCLUDE)).text(INCLUDE).orElse("");
        call.body().requireAbsent("GET");
        List<String> parts = include.isEmpty() ? List.of() : List.of(include.split(",", -1));
        if (!List.of(RECOVERY, LINK).containsAll(parts)) {
            throw HttpParameters.refusal(
                    Reason.INVALID_PARAMETER, INCLUDE, include, "recovery, link, or both separated by a comma");
        }
        return cluster.ring()
                .map(ring -> ClientRing.of(ring, parts.contains(RECOVERY), parts.contains(LINK), false))
                .map(ring -> HttpReply.json(200, RingJson.write(ring).getBytes(StandardCharsets.UTF_8)))
                .orElseGet(() -> HttpProblems.toResponse(Problem.noRing()));
    }

    private static void move(MovingTo move, ObjectNode json) {
        json.put("phase", move.getPhase());
        json.put("copyEpoch", move.getCopyEpoch());
        ArrayNode replicas = json.putArray("replicas");
        move.getReplicasList().forEach(replica -> node(replica, replicas.addObject()));
    }

    private static void node(NodeView node, ObjectNode json) {
        json.put("name", node.getName());
        json.put("storeId", node.getStoreId());
        json.put("zone", node.getZone());
        json.put("address", node.getAddress());
        json.put("state", node.getState());
        json.put("status", node.getUp() ? "UP" : "DOWN");
        json.put("warmingUp", node.getWarmingUp());
        instant("since", node.getSinceEpochMillis(), json);
        instant("lastHeartbeat", node.getLastHeartbeatEpochMillis(), json);
        json.put("partitions", node.getPartitions());
        json.put("primaryPartitions", node.getPrimaryPartitions());
        json.put("ringEpoch", node.getRingEpoch());
    }

    /** Adds a timestamp field, unless the time is unset. */
    private static void instant(String name, long epochMillis, ObjectNode json) {
        if (epochMillis > 0) {
            json.put(name, Instant.ofEpochMilli(epochMillis).toString());
        }
    }
}
