package io.kvcluster.node.rpc;

import io.kvcluster.node.access.Caller;
import io.kvcluster.node.access.KeyAccess;
import io.kvcluster.node.command.CommandHandler;
import io.kvcluster.node.command.KeyFinder;
import io.kvcluster.node.command.KeyLister;
import io.kvcluster.node.command.KeyWatcher;
import io.kvcluster.node.command.RequestTracing;

/** The node services that the client APIs depend on. */
public record RpcBackend(
        NodeInfo info,
        CommandHandler handler,
        KeyLister keys,
        KeyFinder finder,
        KeyWatcher watcher,
        ClusterView cluster,
        HealthView health,
        MetricsView metrics,
        RequestTracing tracing) {
    public RpcBackend {
        handler = new GuardedHandler(handler);
    }

    /** Creates a backend with tracing disabled. */
    public RpcBackend(
            NodeInfo info,
            CommandHandler handler,
            KeyLister keys,
            KeyFinder finder,
            KeyWatcher watcher,
            ClusterView cluster,
            HealthView health,
            MetricsView metrics) {
        this(info, handler, keys, finder, watcher, cluster, health, metrics, RequestTracing.OFF);
    }

    /** Returns the backend for one request or stream, which checks the caller's permission for each key. */
    public RpcBackend forCaller(Caller caller) {
        if (caller.equals(Caller.unchecked())) {
            return this;
        }
        KeyAccess access = new KeyAccess(caller);
        return new RpcBackend(
                info,
                access.guard(handler),
                access.guard(keys),
                access.guard(finder),
                access.guard(watcher),
                cluster,
                health,
                metrics,
                tracing);
    }

    /** Returns the backend for the ports of the leader Service, which forwards writes to the leader. */
    public RpcBackend forwardingToLeader() {
        return new RpcBackend(
                info,
                (command, done) -> handler.handle(command.forwardingToLeader(), done),
                keys,
                finder,
                watcher,
                cluster,
                health,
                metrics,
                tracing);
    }
}
