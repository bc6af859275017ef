package io.kvcluster.client.cli;

import com.fasterxml.jackson.databind.node.ArrayNode;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.cli.common.ConnectionOptions;
import io.kvcluster.client.cli.common.ExitCode;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.client.cli.common.Table;
import io.kvcluster.proto.kv.GetNodesResponse;
import io.kvcluster.proto.kv.NodeView;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "nodes",
        mixinStandardHelpOptions = true,
        description = "List the members and their state, as reported by one node.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class NodesCommand implements Callable<Integer> {
    @Mixin
    private ConnectionOptions connection;

    @Mixin
    private Output output;

    @Override
    public Integer call() {
        try (KvClient client = connection.open()) {
            GetNodesResponse nodes = ClusterQueries.nodes(client, connection);
            ArrayNode json = Output.JSON.createArrayNode();
            nodes.getNodesList().forEach(node -> json.add(ClusterQueries.json(node)));
            output.result(json, table(nodes)::print);
            if (nodes.getNodesCount() == 0) {
                output.hint("No members yet: the cluster has no ring. See: kubectl get kvclusters");
            } else {
                output.hint("Reported by " + nodes.getAsked() + ".");
            }
            return ExitCode.OK;
        }
    }

    private static Table table(GetNodesResponse nodes) {
        Table table = new Table(
                "NAME",
                "ZONE",
                "ADDRESS",
                "STATE",
                "LIVE",
                "SINCE",
                "HEARTBEAT",
                "+PARTITIONS",
                "+PRIMARY",
                "+EPOCH",
                "STORE",
                "WARM");
        for (NodeView node : nodes.getNodesList()) {
            table.row(
                    node.getName(),
                    node.getZone().isEmpty() ? "-" : node.getZone(),
                    node.getAddress(),
                    node.getState(),
                    node.getUp() ? "UP" : "DOWN",
                    ClusterQueries.ago(node.getSinceEpochMillis()),
                    ClusterQueries.ago(node.getLastHeartbeatEpochMillis()),
                    node.getPartitions(),
                    node.getPrimaryPartitions(),
                    node.getRingEpoch(),
                    node.getStoreId(),
                    !node.getUp() ? "-" : node.getWarmingUp() ? "warming-up" : "yes");
        }
        return table;
    }
}
