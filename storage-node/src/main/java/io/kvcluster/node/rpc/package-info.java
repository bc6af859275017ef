/**
 * The client APIs and the code that they share.
 *
 * <p>{@code rpc.grpc} and {@code rpc.http} do not depend on each other. Each decodes and validates a request, submits
 * the command, and converts its outcome to a response. This package holds their view of the node ({@link
 * io.kvcluster.node.rpc.RpcBackend}), the limits on in-flight requests and buffered responses, and the common error
 * model ({@link io.kvcluster.node.rpc.Problem}) with its status codes. It does not depend on replication or storage.
 */
@NullMarked
package io.kvcluster.node.rpc;

import org.jspecify.annotations.NullMarked;
