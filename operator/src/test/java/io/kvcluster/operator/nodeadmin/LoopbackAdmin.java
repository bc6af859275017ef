package io.kvcluster.operator.nodeadmin;

import static org.awaitility.Awaitility.await;

import io.kvcluster.operator.resources.ClusterKey;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Set;

/** Creates the production client of the nodes' admin API for a node on another port. */
public final class LoopbackAdmin {
    private LoopbackAdmin() {}

    public static NodeAdmin connect(ClusterKey cluster, NodeTarget node, int port) {
        GrpcNodeAdmin admin =
                new GrpcNodeAdmin(InstantSource.system(), (_, tls) -> GrpcNodeAdmin.channel("127.0.0.1", port, tls));
        admin.route(cluster, Map.of(node.uid(), Route.PLAINTEXT));
        admin.watch(cluster, Set.of(node), Duration.ofSeconds(5));
        await().pollDelay(Duration.ZERO).until(() -> admin.states(cluster).containsKey(node.uid()));
        return admin;
    }
}
