package io.kvcluster.node.command;

/** Streams the changes of a key or a prefix. */
@FunctionalInterface
public interface KeyWatcher {
    /** Starts a watch. Thread-safe and non-blocking. The sink may be called before this method returns. */
    Subscription watch(Query query, Sink sink);

    /**
     * @param list send all current values first, and again whenever the watch cannot continue without a gap
     * @param resume a token from an earlier watch, not yet validated; empty for none
     */
    record Query(KeyRange range, boolean list, String resume) {}

    /** Receives the events of one watch. Calls come from an event loop and must not block. They are sequential, except that a revocation calls {@link #fail} from any thread. */
    interface Sink {
        /**
         * Whether the client keeps up. After false, the watch starts no reads until {@link Subscription#resume}. It still
         * sends the results of the reads in flight, and occasional tokens.
         */
        boolean isReady();

        void accept(WatchEvent event);

        /** Ends the watch. No call follows. INVALID_PARAMETER concerns the token, and its message is only the cause. */
        void fail(Outcome.NotApplied error);
    }

    /** Controls a watch. Thread-safe, and harmless after the watch has ended. */
    interface Subscription {
        /** For a watch that was refused. */
        Subscription ENDED = new Subscription() {
            @Override
            public void resume() {}

            @Override
            public void cancel() {}
        };

        /** Signals that the sink is ready again. */
        void resume();

        /** Ends the watch. The sink may receive a few more calls. */
        void cancel();
    }
}
