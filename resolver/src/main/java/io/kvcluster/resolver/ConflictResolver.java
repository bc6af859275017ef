package io.kvcluster.resolver;

/**
 * Merges two concurrently written values of one key. Nodes load implementations with {@link java.util.ServiceLoader}
 * from the JARs in their resolver directory. A cluster selects one with {@code conflictResolution: Custom} and the
 * resolver's {@link #name}.
 *
 * <p>{@link #merge} must be commutative, associative, idempotent and deterministic, because each node merges values
 * independently, in any order and sometimes more than once. {@link ResolverLaws} tests these properties. Deletes are
 * never passed to a resolver: a value that is concurrent with a delete is kept.
 *
 * <p>Implementations must be thread-safe. A node calls the resolver on dedicated threads, with a timeout. If the call
 * throws, times out or exceeds the maximum value size, the node counts a failure and returns the values to clients as
 * siblings.
 */
public interface ConflictResolver {
    /**
     * Returns the constant name by which {@code spec.resolver} selects this resolver: 1 to 63 characters from a-z, 0-9
     * and -, beginning and ending with a letter or digit.
     */
    String name();

    /**
     * Merges two values. All arrays are copies and may be modified.
     *
     * @param key the key's bytes
     * @return the merged value, at most 1 MiB; may be one of the arguments
     */
    byte[] merge(byte[] key, byte[] left, byte[] right);
}
