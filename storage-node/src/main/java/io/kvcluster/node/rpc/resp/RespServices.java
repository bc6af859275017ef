package io.kvcluster.node.rpc.resp;

import io.kvcluster.node.access.AccessControl;
import io.kvcluster.node.command.ClusterState;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.lookup.Lookups;
import io.kvcluster.node.redis.RedisSettings;
import io.kvcluster.node.redis.RedisStats;
import io.kvcluster.node.redis.Refusals;
import io.kvcluster.node.redis.ScriptThreads;
import io.kvcluster.node.rpc.AdmissionControl;
import io.kvcluster.node.rpc.ResponseMemory;
import io.kvcluster.node.rpc.RpcBackend;
import io.kvcluster.node.seams.Clock;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * What the connections of one node share. Thread-safe.
 *
 * @param overdraft is set while one connection receives a large command beyond the memory limit
 */
record RespServices(
        RpcBackend backend,
        AccessControl access,
        RedisSettings settings,
        ScriptThreads scripts,
        Lookups lookups,
        RedisStats stats,
        AdmissionControl admission,
        ResponseMemory responses,
        Clock clock,
        ClusterState cluster,
        Identifiers identifiers,
        ScriptTurns turns,
        KeyCounts counts,
        AtomicBoolean overdraft,
        PipelinedWriters pipelinedWriters,
        Runnable flushedAll) {
    void recordRefusal(String command, Refusals.Cause cause, String error) {
        stats.refusals.record(command, cause, error, clock.nanos());
    }

    long newDeadline() {
        return clock.nanos() + TimeUnit.MILLISECONDS.toNanos(Limits.DEFAULT_DEADLINE_MILLIS);
    }
}
