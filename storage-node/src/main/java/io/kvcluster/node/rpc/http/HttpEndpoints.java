package io.kvcluster.node.rpc.http;

import io.kvcluster.node.access.Caller;
import io.kvcluster.node.rpc.RpcBackend;

/** Creates the endpoints for one request. They can reach keys only through the checks of its caller. */
final class HttpEndpoints {
    private final RpcBackend backend;
    private final HttpOperations operations;

    HttpEndpoints(RpcBackend unchecked, HttpOperations shared, Caller caller) {
        backend = unchecked.forCaller(caller);
        operations = shared.withHandler(backend.keys());
    }

    HttpKv kv() {
        return new HttpKv(operations, new DeleteWarning(backend.cluster()));
    }

    HttpCompatEndpoints compat() {
        return new HttpCompatEndpoints(operations);
    }

    HttpBatch batch() {
        return new HttpBatch(operations, new DeleteWarning(backend.cluster()));
    }

    HttpTxn txn() {
        return new HttpTxn(operations);
    }

    HttpKeys keys() {
        return new HttpKeys(backend.keys(), operations);
    }

    HttpWatch watch() {
        return new HttpWatch(backend.keys(), operations);
    }

    HttpCluster cluster() {
        return new HttpCluster(backend.info(), backend.cluster());
    }

    HttpNode node() {
        return new HttpNode(backend);
    }
}
