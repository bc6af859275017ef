package io.kvcluster.node.rpc.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.node.rpc.HealthView;
import io.kvcluster.node.rpc.MetricsView;
import io.kvcluster.node.rpc.RpcBackend;
import io.kvcluster.proto.admin.NodeStatus;
import io.kvcluster.proto.kv.NodeView;
import io.kvcluster.proto.ring.Mode;
import io.kvcluster.proto.ring.Partition;
import io.kvcluster.proto.ring.RingTable;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Serves the health endpoints, /status, /metrics and /. */
final class HttpNode {
    private final RpcBackend backend;

    HttpNode(RpcBackend backend) {
        this.backend = backend;
    }

    /** Liveness: 200 as soon as HTTP is served, and 503 only after a permanent failure that requires a restart. */
    HttpReply live(HttpCall call) {
        return health(call, backend.health().current().phase() != NodeStatus.Phase.FAILED);
    }

    HttpReply ready(HttpCall call) {
        return health(call, backend.health().current().ready());
    }

    private HttpReply health(HttpCall call, boolean healthy) {
        return HttpReply.json(healthy ? 200 : 503, HttpJson.write(healthJson(call, healthy)));
    }

    /** Always returns 200, because this endpoint is for diagnosis and is needed most when the node is unhealthy. */
    HttpReply status(HttpCall call) {
        ObjectNode json = healthJson(call, backend.health().current().ready());
        backend.cluster().ring().ifPresent(ring -> {
            Partition partition = ring.getPartitions(0);
            json.put("mode", hasSingleLeader(ring) ? "SingleLeader" : "Leaderless");
            json.put("members", ring.getMembersCount());
            json.put(
                    "membersUp",
                    backend.cluster().nodes().stream().filter(NodeView::getUp).count());
            json.put("replicationFactor", partition.getReplicasCount());
            json.put("readQuorum", partition.getRead());
            json.put("writeQuorum", partition.getWrite());
            json.put("consistency", ring.getDefaults().getConsistency());
        });
        return HttpReply.json(200, HttpJson.write(json));
    }

    private ObjectNode healthJson(HttpCall call, boolean healthy) {
        call.query().read(List.of());
        call.body().requireAbsent("GET");
        HealthView.Health health = backend.health().current();
        ObjectNode json = HttpJson.newObject();
        json.put("status", healthy ? "UP" : "DOWN");
        json.put("phase", health.phase().name());
        json.put("ready", health.ready());
        if (!health.message().isEmpty()) {
            json.put("message", health.message());
        }
        json.put("node", backend.info().name());
        Optional<RingTable> ring = backend.cluster().ring();
        Optional<String> leader = backend.cluster().leader();
        json.put("node_type", type(ring, leader));
        leader.ifPresent(name -> json.put("leader", name));
        json.put("ringEpoch", ring.map(RingTable::getEpoch).orElse(0L));
        return json;
    }

    /** Returns the node's role. In leaderless mode every node is a peer that accepts writes. */
    private String type(Optional<RingTable> ring, Optional<String> leader) {
        if (ring.filter(HttpNode::hasSingleLeader).isEmpty()) {
            return "peer";
        }
        return leader.filter(backend.info().name()::equals).isPresent() ? "leader" : "follower";
    }

    private static boolean hasSingleLeader(RingTable ring) {
        return ring.getMode() == Mode.SINGLE_LEADER;
    }

    HttpReply metrics(HttpCall call) {
        call.query().read(List.of());
        call.body().requireAbsent("GET");
        MetricsView.Page page = backend.metrics().render(call.header("Accept").orElse(""));
        return new HttpReply(200, page.contentType(), page.body(), Map.of(), false);
    }

    HttpReply index(HttpCall call) {
        call.query().read(List.of());
        call.body().requireAbsent("GET");
        ObjectNode json = HttpJson.newObject();
        json.put("service", "kvcluster storage node");
        json.put("version", backend.info().version());
        json.put("cluster", backend.info().cluster());
        json.put("node", backend.info().name());
        json.put("phase", backend.health().current().phase().name());
        HttpRoutes.list(json.putArray("endpoints"));
        return HttpReply.json(200, HttpJson.write(json));
    }
}
