package io.kvcluster.client;

/**
 * Failure reasons that originate in the client. The {@code reason} of an outcome is the name of one of these constants
 * or of the server's {@code Reason} enum.
 */
public enum ClientReason {
    /** The request was not sent because the node could not be reached. */
    NODE_UNREACHABLE,
    /** The request was sent, but the connection broke or the response did not arrive in time. */
    NO_ANSWER,
    /** A server or a proxy sent a response that violates the protocol. */
    PROTOCOL,
    /** {@link KvClientConfig#maxInFlight} operations are already in flight. */
    CLIENT_OVERLOADED,
    /** The calling thread was interrupted. */
    INTERRUPTED,
    /** The client was closed before the operation completed. */
    CLIENT_CLOSED,
    /** The request was not sent because the TLS handshake failed. The message names the setting to correct. */
    TLS_FAILED,
    /** The request was not sent because the address serves another protocol, such as HTTP or Redis. */
    WRONG_PORT,
    /** The key of a lock has a value without a TTL, so it would never become free. */
    NOT_A_LOCK,
    /** A transaction was not applied because its caller no longer holds a lock that it requires. */
    LOCK_LOST,
    /** Other clients kept changing the keys that {@link Kv#transact} had read, until its timeout. */
    CONFLICT,
    /** A method of {@link Kv} that returns a string has read bytes that are not valid UTF-8. */
    NOT_TEXT
}
