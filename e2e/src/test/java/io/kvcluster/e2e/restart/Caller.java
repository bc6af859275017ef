package io.kvcluster.e2e.restart;

import java.io.IOException;
import java.time.Duration;

/** A client with one operation in flight. The number of an operation selects its key and its type. */
interface Caller extends AutoCloseable {
    int KEYS = 200;
    /** Covers each key with each type of operation. */
    int OPERATIONS = 6 * KEYS;

    String VALUE = "v".repeat(500);
    Duration TIMEOUT = Duration.ofSeconds(8);

    /** @throws IOException if the operation fails */
    void call(int operation) throws IOException;

    @Override
    void close();

    static String key(String prefix, int operation) {
        return prefix + "-" + operation % KEYS;
    }

    static boolean isRead(int operation) {
        return operation % 3 == 0;
    }
}
