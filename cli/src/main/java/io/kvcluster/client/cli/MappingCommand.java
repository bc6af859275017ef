package io.kvcluster.client.cli;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.bulk.KeyText;
import io.kvcluster.client.cli.common.ConnectionOptions;
import io.kvcluster.client.cli.common.DatabaseOption;
import io.kvcluster.client.cli.common.ExitCode;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.client.cli.common.Table;
import io.kvcluster.proto.kv.GetMappingResponse;
import io.kvcluster.proto.kv.NodeView;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "mapping",
        mixinStandardHelpOptions = true,
        description = "Show the partition, replicas and Raft leader of a key.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class MappingCommand implements Callable<Integer> {
    @Mixin
    private ConnectionOptions connection;

    @Mixin
    private DatabaseOption database;

    @Mixin
    private Output output;

    @Parameters(paramLabel = "KEY", description = "The key, 1 to 4096 bytes. It does not have to exist.")
    private String key;

    @Option(names = "--base64", description = "Decode KEY from base64.")
    private boolean base64;

    @Override
    public Integer call() {
        ByteString name = database.key("KEY", ByteString.copyFrom(Outcomes.bytes(key, base64)));
        try (KvClient client = connection.open()) {
            switch (client.mapping(name, connection.timeout())) {
                case KvClient.Answer.Got(GetMappingResponse mapping) ->
                    output.result(json(name, mapping), out -> print(name, mapping, out));
                case KvClient.Answer.Failed(String reason, String message) ->
                    throw new Errors.CommandFailure(ExitCode.FAILED, connection.unreachable(message, reason));
            }
            return ExitCode.OK;
        }
    }

    private static ObjectNode json(ByteString name, GetMappingResponse mapping) {
        ObjectNode json = Output.object();
        KeyText.write(json, name);
        json.put("partition", mapping.getPartition()).put("ringEpoch", mapping.getRingEpoch());
        ArrayNode replicas = json.putArray("replicas");
        mapping.getReplicasList().forEach(node -> replicas.add(ClusterQueries.json(node)));
        if (!mapping.getLeader().isEmpty()) {
            json.put("leader", mapping.getLeader());
        }
        if (mapping.hasMove()) {
            ObjectNode move = json.putObject("move");
            move.put("phase", mapping.getMove().getPhase())
                    .put("copyEpoch", mapping.getMove().getCopyEpoch());
            ArrayNode target = move.putArray("replicas");
            mapping.getMove().getReplicasList().forEach(node -> target.add(ClusterQueries.json(node)));
        }
        return json;
    }

    private static void print(ByteString name, GetMappingResponse mapping, PrintWriter out) {
        out.printf(
                "key '%s' is in partition %d (ring epoch %d)%n",
                KeyText.of(name), mapping.getPartition(), mapping.getRingEpoch());
        print(mapping.getReplicasList(), out);
        if (!mapping.getLeader().isEmpty()) {
            out.printf("%s leads its Raft group, which serves level strong%n", mapping.getLeader());
        }
        if (mapping.hasMove()) {
            out.printf(
                    "the partition is moving (%s) to these replicas:%n",
                    mapping.getMove().getPhase());
            print(mapping.getMove().getReplicasList(), out);
        }
    }

    private static void print(List<NodeView> replicas, PrintWriter out) {
        Table table = new Table("REPLICA", "NAME", "ZONE", "ADDRESS", "LIVE");
        for (int i = 0; i < replicas.size(); i++) {
            NodeView node = replicas.get(i);
            table.row(
                    i == 0 ? "primary" : String.valueOf(i + 1),
                    node.getName(),
                    node.getZone().isEmpty() ? "-" : node.getZone(),
                    node.getAddress(),
                    node.getUp() ? "UP" : "DOWN");
        }
        table.print(out);
    }
}
