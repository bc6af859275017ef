/**
 * The Redis port (ADR 49). {@link io.kvcluster.node.rpc.resp.RespServer} is the entry point. Except for {@code RespServices},
 * each object belongs to one connection and is confined to its event loop.
 *
 * <ul>
 * <li>{@code RespChannel} adapts a Netty channel to a {@code RespConnection}, which moves bytes and applies backpressure.
 * <li>{@code RequestParser} yields requests, {@code Session} turns each into a {@code Step}, and {@code Pipeline} orders the
 *     steps and passes their replies to the {@code ReplyQueue}. {@code StrictBatches} chooses the steps that run together.
 * <li>{@code KeyRequests}, {@code Listings} and {@code ScriptRequests} run the steps through {@code Programs} and
 *     {@code Submitter}. {@code OrderedReads} and {@code Snapshot} read several keys without a transaction (ADR 58).
 * </ul>
 */
@NullMarked
package io.kvcluster.node.rpc.resp;

import org.jspecify.annotations.NullMarked;
