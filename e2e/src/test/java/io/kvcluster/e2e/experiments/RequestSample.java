package io.kvcluster.e2e.experiments;

/**
 * One request of a client on one side of a partition.
 *
 * @param seconds the start time relative to the beginning of the partition; may be negative
 * @param key the key that was written or read
 */
record RequestSample(Side side, boolean write, double seconds, RequestResult answer, String key) {
    enum Side {
        ALONE("isolated node"),
        OTHERS("majority");

        final String label;

        Side(String label) {
            this.label = label;
        }
    }

    /** Ordered from best to worst. */
    enum RequestResult {
        GIVEN("succeeded"),
        REFUSED("failed"),
        STALE("stale read"),
        FOLLOWER("not the leader");

        final String label;

        RequestResult(String label) {
            this.label = label;
        }
    }
}
