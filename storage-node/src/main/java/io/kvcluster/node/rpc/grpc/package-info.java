/**
 * The gRPC client API, served by {@link io.kvcluster.node.rpc.grpc.GrpcApiServer}. Unary calls pass through an admission
 * interceptor. Sessions multiplex many operations over one streaming call (ADR 9). This code runs on event loops and
 * must not block.
 */
@NullMarked
package io.kvcluster.node.rpc.grpc;

import org.jspecify.annotations.NullMarked;
