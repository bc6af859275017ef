/**
 * Cluster membership as seen from this node: the current ring, the members' addresses and their liveness.
 *
 * <p>Rings come from the operator, from peers, from the mounted ring file and, at startup, from disk. {@link
 * io.kvcluster.node.membership.RingKeeper} validates all of them on one loop, which may block on disk I/O. A ring is
 * always durable before it is used, and any thread may read the current ring. {@link
 * io.kvcluster.node.membership.AddressBook} provides the addresses to dial, and {@link
 * io.kvcluster.node.membership.Members} combines the ring with peer liveness for status output.
 */
@NullMarked
package io.kvcluster.node.membership;

import org.jspecify.annotations.NullMarked;
