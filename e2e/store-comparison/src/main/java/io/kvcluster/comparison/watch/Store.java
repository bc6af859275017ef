package io.kvcluster.comparison.watch;

import java.util.concurrent.CompletableFuture;

/** A store that the benchmark writes to and watches. */
interface Store {
    /** Writes {@link Keys#VALUE}. The future has the new version, or fails if the write was not acknowledged. */
    CompletableFuture<Long> put(String key);

    /** Opens a watch with values on the first node, and returns once it is established. */
    Watch watch(String prefix, Listener listener) throws Exception;

    /** Receives the events of one watch, on a network thread. */
    interface Listener {
        void onPut(String key, long version);

        /** The watch ended before it was closed. */
        void onFailure(Throwable cause);
    }

    interface Watch extends AutoCloseable {
        @Override
        void close();
    }
}
