package io.kvcluster.node.rpc.resp;

import io.kvcluster.node.command.ClusterState;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.redis.Invocation;
import io.kvcluster.node.redis.ReplyException;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.seams.memory.MemoryLease;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The keys that a connection watches, and the commands that it has queued since MULTI. */
final class OpenTransaction {
    private static final int WATCHED_KEY_BYTES = 160;

    final long sinceNanos;
    final WatchedKeys watched;
    private final MemoryLease memory;
    private final List<Invocation> commands = new ArrayList<>();
    private long bytes;
    private int arguments;
    private boolean queueing;

    /** The reply of EXEC if it must not run. */
    private @Nullable String failure;

    /** <b>Must</b>: EXEC fails unless each WATCH has succeeded. A pipeline sends it before it sees their replies. */
    private int unconfirmedWatches;

    OpenTransaction(MemoryLease memory, ClusterState cluster, long nowNanos) {
        this.memory = memory;
        this.sinceNanos = nowNanos;
        this.watched = new WatchedKeys(cluster, nowNanos);
    }

    long heldBytes() {
        return memory.bytes();
    }

    boolean isQueueing() {
        return queueing;
    }

    void startQueueing() {
        queueing = true;
    }

    void beginWatch() {
        unconfirmedWatches++;
    }

    void watch(Key key, Outcome.Read read, long startNanos) {
        watched.add(key, read, startNanos);
        memory.charge(WATCHED_KEY_BYTES + key.bytes().length);
    }

    void confirmWatch() {
        unconfirmedWatches--;
    }

    /** Returns false if the queue would exceed the limits of one command. */
    boolean tryQueue(Invocation call, RequestParser.Request request) {
        bytes += request.bytes();
        arguments += call.size();
        if (bytes > RequestParser.COMMAND_BYTES || arguments > RequestParser.ARGUMENTS) {
            return false;
        }
        if (failure == null) {
            commands.add(call);
            // Unlike a running command, it has no operation yet.
            memory.charge(request.heapBytes() - RpcLimits.requestMemory(0));
        }
        return true;
    }

    /** Makes EXEC fail with this error, and frees the memory. */
    void fail(String error) {
        failure = failure == null ? error : failure;
        commands.clear();
        watched.clear();
        memory.resize(0);
    }

    /** @throws ReplyException if EXEC must not run */
    List<Invocation> commands() {
        if (failure != null || unconfirmedWatches > 0) {
            throw new ReplyException(
                    failure == null ? "EXECABORT Transaction discarded because WATCH has failed." : failure);
        }
        return commands;
    }

    void close() {
        memory.close();
    }
}
