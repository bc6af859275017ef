/**
 * The ring: the versioned table of members, partitions, quorums and cluster defaults.
 *
 * <p>{@link io.kvcluster.ring.Partitioner} maps keys to partitions. {@link io.kvcluster.ring.Ring} is a validated table
 * with replica lookups, and {@link io.kvcluster.ring.RingJson} is its stored form. {@link io.kvcluster.ring.EpochRule}
 * decides whether a node may adopt a ring. The package {@code change} computes the next ring.
 *
 * <p>The code is deterministic and uses no clock, randomness or I/O. Rings are immutable and may be shared between
 * threads.
 *
 * <p>In these packages, N is the replication factor, R the read quorum and W the write quorum.
 */
@NullMarked
package io.kvcluster.ring;

import org.jspecify.annotations.NullMarked;
