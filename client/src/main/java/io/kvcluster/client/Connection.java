package io.kvcluster.client;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC channel and its event loop.
 *
 * @param eventLoop the event loop that serves the channel and runs its sessions; null to use only unary calls
 */
record Connection(ManagedChannel channel, @Nullable EventLoop eventLoop) {}
