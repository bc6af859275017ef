package io.kvcluster.node.version;

/**
 * Permanently identifies one write of a key. Last-writer-wins orders dots by timestamp, then by actor.
 *
 * @param hlc the HLC timestamp, greater than 0
 */
public record Dot(long hlc, Actor actor) implements Comparable<Dot> {
    public Dot {
        if (hlc <= 0) {
            throw new IllegalArgumentException("HLC of a dot is " + hlc + ", but must be greater than 0");
        }
    }

    @Override
    public int compareTo(Dot other) {
        int byTimestamp = Long.compare(hlc, other.hlc);
        return byTimestamp != 0 ? byTimestamp : actor.compareTo(other.actor);
    }

    @Override
    public String toString() {
        return Hlc.text(hlc) + "@" + actor;
    }
}
