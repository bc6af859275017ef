package io.kvcluster.ring.placement;

/**
 * A member on which partitions may be placed.
 *
 * @param index the member's index in the ring, from 0
 * @param zone its failure domain; members without a zone share the zone ""
 * @param weight its share relative to the other members of its zone, 1..{@value #MAX_WEIGHT}
 */
public record Candidate(int index, String zone, int weight) {
    public static final int MAX_WEIGHT = 1_000;
}
