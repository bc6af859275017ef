package io.kvcluster.client;

/**
 * The precondition of a conditional write. A conditional write always uses {@link Level#STRONG}, regardless of its
 * options.
 */
public sealed interface Condition {
    /**
     * The key still has the given version.
     *
     * @param version a version from an earlier response; 0 is equivalent to {@link Absent}
     */
    record Version(long version) implements Condition {}

    /** The key has no value. */
    record Absent() implements Condition {}

    /** The key has a value. */
    record Present() implements Condition {}
}
