package io.kvcluster.client.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.client.AccessErrors;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.cli.common.ConnectionOptions;
import io.kvcluster.client.cli.common.ExitCode;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.client.cli.common.Units;
import io.kvcluster.proto.kv.GetNodesResponse;
import io.kvcluster.proto.kv.NodeView;
import io.kvcluster.ring.Ring;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Queries and formatting shared by the commands that display cluster state. */
final class ClusterQueries {
    private ClusterQueries() {}

    /** @throws Errors.CommandFailure if no node responds or the cluster has no ring yet */
    static ClusterView of(KvClient client, ConnectionOptions connection) {
        GetNodesResponse nodes = nodes(client, connection);
        Optional<Ring> ring = client.ring();
        if (ring.isEmpty() && nodes.getRingEpoch() > 0) {
            ring = client.awaitRing(connection.timeout());
        }
        return new ClusterView(
                ring.orElseThrow(
                        () -> new Errors.CommandFailure(
                                ExitCode.FAILED,
                                "the cluster has no ring yet: the operator creates it after all members have reported. See: kubectl get kvclusters")),
                nodes.getNodesList(),
                nodes.getAsked());
    }

    static GetNodesResponse nodes(KvClient client, ConnectionOptions connection) {
        return switch (client.nodes(connection.timeout())) {
            case KvClient.Answer.Got(GetNodesResponse response) -> response;
            case KvClient.Answer.Failed(String reason, String message) ->
                throw AccessErrors.includes(reason)
                        ? new Errors.NoAccess(connection.unreachable(message, reason))
                        : new Errors.CommandFailure(ExitCode.FAILED, connection.unreachable(message, reason));
        };
    }

    /**
     * Sends a request to all nodes that are up, in parallel.
     *
     * @param request sends the request to the node with the given store ID
     * @return the responses by node name
     */
    static <R> Map<String, KvClient.Answer<R>> queryLiveNodes(
            List<NodeView> nodes, Function<String, CompletableFuture<KvClient.Answer<R>>> request) {
        Map<String, CompletableFuture<KvClient.Answer<R>>> requested = new LinkedHashMap<>();
        nodes.stream()
                .filter(NodeView::getUp)
                .forEach(node -> requested.put(node.getName(), request.apply(node.getStoreId())));
        Map<String, KvClient.Answer<R>> responses = new LinkedHashMap<>();
        requested.forEach((name, response) -> responses.put(name, response.join()));
        return responses;
    }

    static ObjectNode json(NodeView node) {
        ObjectNode json = Output.object();
        json.put("name", node.getName()).put("storeId", node.getStoreId()).put("zone", node.getZone());
        json.put("address", node.getAddress()).put("state", node.getState()).put("up", node.getUp());
        json.put("warmingUp", node.getWarmingUp());
        json.put("sinceEpochMillis", node.getSinceEpochMillis());
        json.put("lastHeartbeatEpochMillis", node.getLastHeartbeatEpochMillis());
        json.put("partitions", node.getPartitions()).put("primaryPartitions", node.getPrimaryPartitions());
        return json.put("ringEpoch", node.getRingEpoch());
    }

    static String ago(long epochMillis) {
        return epochMillis == 0
                ? "-"
                : Units.duration(Duration.between(Instant.ofEpochMilli(epochMillis), Instant.now()));
    }

    static String upOrDown(Output output, boolean up) {
        return output.ansi().string(up ? "@|green UP|@" : "@|red,bold DOWN|@");
    }
}
