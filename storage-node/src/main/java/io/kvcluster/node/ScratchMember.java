package io.kvcluster.node;

import io.kvcluster.node.config.NodeConfig;
import io.kvcluster.node.peer.PeerReport;
import io.kvcluster.node.redis.RedisSettings;
import io.kvcluster.node.warmup.ScratchNode;
import io.kvcluster.proto.ring.RingTable;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A {@link Node} in the warm-up's scratch cluster. It has no archive, link, resolver or mounted file. */
record ScratchMember(String name, Node node) implements ScratchNode {

    /** @param loops the number of the real node's core loops */
    static Starter starter(int loops, Optional<RedisSettings> redis) {
        return (index, directory, security, failed) -> {
            // One member with two loops is enough to run the code that passes requests between loops.
            NodeConfig config =
                    NodeConfig.from(variables("warm-up-" + index, directory, index == 0 && loops > 1 ? 2 : 1, redis));
            NodeSeams seams = NodeSeams.scratch(directory, security, failed);
            try {
                return new ScratchMember(config.name(), new Node(config, seams));
            } catch (Exception startFailed) {
                seams.environment().close();
                throw startFailed;
            }
        };
    }

    private static Map<String, String> variables(
            String name, Path directory, int loops, Optional<RedisSettings> redis) {
        Map<String, String> variables = new HashMap<>();
        variables.put("KV_CLUSTER", "warm-up");
        variables.put("KV_NODE_NAME", name);
        variables.put("KV_ADDRESS", name);
        variables.put("KV_BIND_ADDRESS", HOST);
        variables.put("KV_DATA_DIR", directory.toString());
        variables.put("KV_RESOLVER_DIR", directory.resolve("resolvers").toString());
        variables.put("KV_PARTITIONS", Integer.toString(PARTITIONS));
        variables.put("KV_LOOPS", Integer.toString(loops));
        variables.put("KV_SUSPECT_AFTER_MILLIS", "20000");
        variables.put("KV_ELECTION_TIMEOUT_MILLIS", "1000");
        for (String zero :
                List.of("KV_WARM_UP_SECONDS", "KV_CLIENT_PORT", "KV_PEER_PORT", "KV_HTTP_PORT", "KV_HTTPS_PORT")) {
            variables.put(zero, "0");
        }
        redis.ifPresent(settings -> {
            variables.put("KV_RESP_PORT", "0");
            variables.put("KV_RESP_SCRIPTS", Boolean.toString(settings.scripts()));
            variables.put("KV_RESP_PIPELINE_ORDER", settings.strictOrder() ? "Strict" : "PerKey");
        });
        return variables;
    }

    @Override
    public String storeId() {
        return node.core().store().identity().storeIdText();
    }

    @Override
    public int incarnation() {
        return node.core().store().identity().incarnation();
    }

    @Override
    public Ports ports() {
        return new Ports(node.clientPort(), node.peerPort(), node.httpPort(), node.httpsPort(), node.redisPort());
    }

    @Override
    public void join(RingTable ring, Map<String, String> addresses) {
        node.core().addresses().update(addresses);
        node.core().keeper().offer(ring, "the warm-up", _ -> {});
    }

    @Override
    public boolean isReady() {
        return node.takesClients() && node.core().peers().reports().stream().allMatch(PeerReport::ready);
    }

    @Override
    public void discard() throws InterruptedException {
        node.discard();
    }
}
