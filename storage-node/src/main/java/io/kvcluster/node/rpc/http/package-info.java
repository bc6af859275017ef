/**
 * The HTTP/JSON client API, served by {@link io.kvcluster.node.rpc.http.HttpServer}. {@link
 * io.kvcluster.node.rpc.http.HttpRequestHandler} receives requests from Helidon, {@code HttpDispatcher} authenticates them and calls
 * their endpoint in {@code HttpRoutes}, and {@code
 * openapi.json} documents the endpoints. Each request blocks on its own virtual thread until its outcome is available.
 */
@NullMarked
package io.kvcluster.node.rpc.http;

import org.jspecify.annotations.NullMarked;
