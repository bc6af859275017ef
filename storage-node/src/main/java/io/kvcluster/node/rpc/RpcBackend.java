package io.kvcluster.node.rpc;

import io.kvcluster.node.command.CommandHandler;
import io.kvcluster.node.command.KeyFinder;
import io.kvcluster.node.command.KeyLister;
import io.kvcluster.node.command.RequestTracing;

/** The rest of the node, as the clients' interfaces need it. */
public record RpcBackend(
        NodeInfo info,
        CommandHandler handler,
        KeyLister keys,
        KeyFinder finder,
        ClusterView cluster,
        HealthView health,
        MetricsView metrics,
        RequestTracing tracing) {
    public RpcBackend {
        handler = new GuardedHandler(handler);
    }

    /** Without tracing. */
    public RpcBackend(
            NodeInfo info,
            CommandHandler handler,
            KeyLister keys,
            KeyFinder finder,
            ClusterView cluster,
            HealthView health,
            MetricsView metrics) {
        this(info, handler, keys, finder, cluster, health, metrics, RequestTracing.OFF);
    }

    /** The backend of the ports behind the leader Service. */
    public RpcBackend forwardingToLeader() {
        return new RpcBackend(
                info,
                (command, done) -> handler.handle(command.forwardingToLeader(), done),
                keys,
                finder,
                cluster,
                health,
                metrics,
                tracing);
    }
}
