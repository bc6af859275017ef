package io.kvcluster.node.command;

/** One operation on one key, as a client gave it and after its limits were checked. Byte arrays are not copied and not to be changed. */
public sealed interface Command {
    Key key();

    /** The options of the request, whatever its operation is. */
    RequestContext request();

    /** The same operation, which a follower in single-leader mode forwards instead of refusing. */
    default Command forwardingToLeader() {
        return switch (this) {
            case Get get -> get;
            case Put put ->
                new Put(
                        put.key,
                        put.value,
                        put.contextToken,
                        put.ttlMillis,
                        put.expiresAtMillis,
                        put.request.forwardingToLeader());
            case Delete delete -> new Delete(delete.key, delete.contextToken, delete.request.forwardingToLeader());
        };
    }

    record Get(Key key, RequestContext request) implements Command {}

    /**
     * @param contextToken opaque causal context of an earlier answer, empty for none
     * @param ttlMillis after which it counts as deleted, from the stamp on; 0 for never
     * @param expiresAtMillis the exact expiry, which overrides {@code ttlMillis}; 0 for none
     */
    record Put(Key key, byte[] value, byte[] contextToken, long ttlMillis, long expiresAtMillis, RequestContext request)
            implements Command {
        public Put(Key key, byte[] value, byte[] contextToken, long ttlMillis, RequestContext request) {
            this(key, value, contextToken, ttlMillis, 0, request);
        }

        public Expiry expiry() {
            return ttlMillis == 0 ? Expiry.NEVER : new Expiry(ttlMillis, expiresAtMillis);
        }
    }

    /** @param contextToken opaque causal context of an earlier answer, empty for none */
    record Delete(Key key, byte[] contextToken, RequestContext request) implements Command {}
}
