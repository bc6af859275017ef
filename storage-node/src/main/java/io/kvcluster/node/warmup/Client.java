package io.kvcluster.node.warmup;

import java.io.IOException;

/**
 * The requests of one protocol, on one connection to a scratch node. They vary their options, keys and sizes, because
 * the JVM discards compiled code when it first takes a branch that it has not seen.
 *
 * <p>A busy machine can make any request time out or be refused, so the methods only count such failures. They throw
 * if the node rejects a request as invalid.
 */
interface Client extends AutoCloseable {
    int TIMEOUT_SECONDS = 30;

    /** Sends the most common requests, each after the response to the previous one. */
    void sendCommon(Keys keys) throws IOException, InterruptedException;

    /** Sends batches, transactions, prefix reads and the other requests once each. */
    void sendOthers(Keys keys) throws IOException, InterruptedException;

    /** Writes and reads a value of this size. */
    void sendLarge(Keys keys, int bytes) throws IOException, InterruptedException;

    /** Returns the number of requests that the node has refused or not completed. */
    int failures();

    @Override
    void close();
}
