/**
 * Assigns partitions to members. The entry point is {@link io.kvcluster.ring.placement.Placement}, which works in three
 * steps:
 * <ol>
 * <li>{@code ZoneShares} computes the replica count of each zone and member.
 * <li>{@code WrapAround} (for the first placement) or {@code LeastMoves} (for later ones) assigns the partitions.
 * <li>{@code Primaries} selects each partition's primary.
 * </ol>
 *
 * <p>The code is deterministic, performs no I/O and keeps no state between calls.
 */
@NullMarked
package io.kvcluster.ring.placement;

import org.jspecify.annotations.NullMarked;
