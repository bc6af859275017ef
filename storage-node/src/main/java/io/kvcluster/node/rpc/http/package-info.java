/**
 * The HTTP/JSON client API, served by {@link io.kvcluster.node.rpc.http.HttpServer}. {@link
 * io.kvcluster.node.rpc.http.HttpRequestHandler} receives requests from Helidon, {@code HttpDispatcher} authenticates them and calls
 * their endpoint in {@code HttpRoutes}, and {@code
 * openapi.json} documents the endpoints. A small request for one key runs on the event loop of its
 * connection. Every other request blocks a virtual thread of its own (ADR 41).
 */
@NullMarked
package io.kvcluster.node.rpc.http;

import org.jspecify.annotations.NullMarked;
