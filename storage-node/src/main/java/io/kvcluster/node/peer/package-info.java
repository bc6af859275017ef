/**
 * Node-to-node communication: links, request routing, heartbeats and ring gossip.
 *
 * <p>Each pair of stores has up to two ordered, bidirectional links, one for the foreground lane and one for the bulk
 * lane. Either side can open a link. Messages queued for a peer are batched into one frame when the link is ready.
 * {@link io.kvcluster.node.peer.PeerNetwork} is the entry point; other packages use it through {@link
 * io.kvcluster.node.peer.Peers}.
 *
 * <p>If a link does not work, {@code RelayRoutes} finds a third store through which some requests pass (ADR 59).
 *
 * <p>Threading: the peer loop owns link state, handshakes and failure detection. Transport threads read and write
 * frames. Each core loop owns its pending requests. A request ID contains the number of the sending loop, so responses
 * reach that loop without a shared table.
 *
 * <p>To add a request type:
 * <ol>
 * <li>Add the request and its response as body fields of {@code PeerMessage}. The request must have an odd field
 * number, and its response the next number. Partition, epoch and deadline are in the message header.
 * <li>Register a handler in the {@link io.kvcluster.node.peer.RequestTable}. The handler must respond to or reject each
 * {@link io.kvcluster.node.peer.PeerRequest}.
 * <li>Send the request with {@link io.kvcluster.node.peer.Peers#sendRequest}. Older releases do not respond to unknown
 * requests, so add a predicate to {@link io.kvcluster.ring.ProtocolLevel} and check it first.
 * </ol>
 */
@NullMarked
package io.kvcluster.node.peer;

import org.jspecify.annotations.NullMarked;
