package io.kvcluster.node.command;

/** A validated client operation. Byte arrays are shared and must not be modified. */
public sealed interface Command {
    Key key();

    /** Returns the request options. */
    RequestContext request();

    /** Whether it changes nothing, and can therefore be repeated after an unknown outcome. */
    default boolean isRead() {
        return this instanceof Get || (this instanceof Txn txn && !txn.transaction.writes());
    }

    /**
     * The outcome if a node refuses the command before it has looked for a receipt.
     *
     * <p><b>Must</b>: a caller that is told "not applied" may submit its request again with a new key.
     */
    default Outcome refusedEarly(Outcome.NotApplied error) {
        return this instanceof Txn txn && txn.transaction.hasCallersKey() && error.retryable()
                ? error.unsettled()
                : error;
    }

    /** Returns a copy that a follower in single-leader mode forwards to the leader instead of rejecting. */
    default Command forwardingToLeader() {
        return this instanceof Get ? this : withRequest(request().forwardingToLeader());
    }

    /** Returns a copy with other options. */
    default Command withRequest(RequestContext other) {
        return switch (this) {
            case Get get -> new Get(get.key, other);
            case Put put -> new Put(put.key, put.value, put.contextToken, put.ttlMillis, put.expiresAtMillis, other);
            case Delete delete -> new Delete(delete.key, delete.contextToken, delete.listed, other);
            case Txn txn -> new Txn(txn.transaction, other);
        };
    }

    record Get(Key key, RequestContext request) implements Command {}

    /**
     * @param contextToken opaque causal context from an earlier response; empty for none
     * @param ttlMillis time to live, measured from the write's HLC timestamp; 0 for no expiry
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

    /**
     * @param contextToken opaque causal context from an earlier response; empty for none
     * @param listed it need only follow the version that this node's {@link KeyFinder} has found, and so needs no version query
     */
    record Delete(Key key, byte[] contextToken, boolean listed, RequestContext request) implements Command {
        public Delete(Key key, byte[] contextToken, RequestContext request) {
            this(key, contextToken, false, request);
        }
    }

    /** @param request has level strong and no condition */
    record Txn(Transaction transaction, RequestContext request) implements Command {
        @Override
        public Key key() {
            return transaction.key();
        }
    }
}
