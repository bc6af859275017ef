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
        GIVEN("succeeded", "#009e73"),
        STALE("stale read", "#e69f00"),
        FOLLOWER("not the leader", "#9aa5b1"),
        REFUSED("failed", "#d55e00");

        final String label;
        final String colour;

        RequestResult(String label, String colour) {
            this.label = label;
            this.colour = colour;
        }
    }
}
