package io.kvcluster.node.rpc;

import io.kvcluster.node.access.Caller;
import io.kvcluster.node.access.KeyAccess;
import io.kvcluster.node.command.ClientRequest;
import io.kvcluster.node.command.KeyService;
import io.kvcluster.node.command.RequestTracing;

/** The node services that the client APIs depend on. */
public record RpcBackend(
        NodeInfo info,
        KeyService keys,
        ClusterView cluster,
        HealthView health,
        MetricsView metrics,
        RequestTracing tracing) {
    public RpcBackend {
        keys = new GuardedHandler(keys);
    }

    /** Creates a backend with tracing disabled. */
    public RpcBackend(NodeInfo info, KeyService keys, ClusterView cluster, HealthView health, MetricsView metrics) {
        this(info, keys, cluster, health, metrics, RequestTracing.OFF);
    }

    /** Returns the backend for one request or stream, which checks the caller's permission for each key. */
    public RpcBackend forCaller(Caller caller) {
        return caller.equals(Caller.unchecked()) ? this : with(new KeyAccess(caller).guard(keys));
    }

    /** Returns the backend for the ports of the leader Service, which forwards writes to the leader. */
    public RpcBackend forwardingToLeader() {
        return with(request -> keys.submit(
                request instanceof ClientRequest.Execute(var command, var done)
                        ? new ClientRequest.Execute(command.forwardingToLeader(), done)
                        : request));
    }

    private RpcBackend with(KeyService other) {
        return new RpcBackend(info, other, cluster, health, metrics, tracing);
    }
}
