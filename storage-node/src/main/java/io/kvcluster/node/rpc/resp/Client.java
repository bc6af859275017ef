package io.kvcluster.node.rpc.resp;

import io.kvcluster.node.access.Caller;
import io.kvcluster.node.access.KeyAccess;
import io.kvcluster.node.command.KeyService;
import io.kvcluster.node.redis.Database;
import io.kvcluster.node.redis.Discovery;
import io.kvcluster.node.redis.Invocation;
import io.kvcluster.node.redis.RedisProgram;
import io.kvcluster.node.redis.Reply;
import io.kvcluster.node.rpc.RpcBackend;
import java.util.List;

/** The state of a connection when a command arrived. */
record Client(KeyService keys, Caller caller, Database database, boolean resp3) {
    static Client of(RpcBackend backend, Caller caller, Database database, boolean resp3) {
        return new Client(backend.forwardingToLeader().forCaller(caller).keys(), caller, database, resp3);
    }

    KeyAccess access() {
        return new KeyAccess(caller);
    }

    Response encode(Reply reply) {
        return Response.of(reply.encode(resp3));
    }

    RedisProgram program(List<Invocation> commands) {
        return new RedisProgram(database, resp3, commands, Discovery.NONE);
    }
}
