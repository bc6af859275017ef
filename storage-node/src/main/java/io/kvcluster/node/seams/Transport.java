package io.kvcluster.node.seams;

/**
 * Ordered, flow-controlled links between nodes, carrying frames of type F. A link delivers its frames in order or
 * closes; the transport never resends. The listener callbacks of one link run one at a time, on transport threads.
 */
public interface Transport<F> {
    /**
     * Starts connecting. The listener receives {@code opened} or {@code closed}, possibly before this method returns.
     *
     * @param address a host, or host:port for a non-default port
     * @param bulk whether the link is for the bulk lane
     */
    Link<F> connect(String address, boolean bulk, Listener<F> listener);

    /**
     * Passes each incoming link to the acceptor, which returns its listener. Call once. Links that arrive earlier are
     * rejected.
     */
    void accept(Acceptor<F> acceptor);

    interface Acceptor<F> {
        Listener<F> accepted(Link<F> link);
    }

    interface Link<F> {
        /**
         * Returns false while the transport's send buffer is full. {@link Listener#ready} signals free space.
         * Thread-safe.
         */
        boolean isReady();

        /** Sends a frame without blocking. Call only from a callback of this link's listener. */
        void send(F frame);

        /**
         * Requests a {@link Listener#ready} callback on the transport thread. Other threads use this to send.
         * Thread-safe.
         */
        void wake();

        /**
         * Closes the link. Both sides receive {@code closed}; the accepting side may not receive the reason.
         * Thread-safe.
         */
        void close(String reason);

        /**
         * Returns the remote address in the format of {@link #connect}. For an accepted link, the default port is
         * assumed.
         */
        String remoteAddress();

        /**
         * Returns the remote address for use by third parties, which may be unable to resolve the dialled host name.
         */
        default String resolvedAddress() {
            return remoteAddress();
        }

        /**
         * Returns true if the link should be replaced, because this node's TLS settings or certificate have changed
         * since it was opened. Thread-safe.
         */
        default boolean isOutdated() {
            return false;
        }
    }

    interface Listener<F> {
        /** The first callback, unless the link fails to open. */
        void opened(Link<F> link);

        void received(F frame);

        /** The link can accept frames again, or {@link Link#wake} was called. Spurious calls are possible. */
        void ready();

        /** The last callback. */
        void closed(String reason);
    }
}
