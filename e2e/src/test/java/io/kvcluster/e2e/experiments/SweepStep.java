package io.kvcluster.e2e.experiments;

import java.util.List;

/**
 * The measurements for one write quorum.
 *
 * @param writeQuorum the write quorum
 * @param writes the number of writes sent
 * @param latencies the sorted latencies of the acknowledged writes, in milliseconds
 * @param followerReads the number of follower reads, each sent right after an acknowledgement
 * @param stale the number of follower reads that missed the write
 * @param equalSeconds the time from the last acknowledgement until all replicas were equal
 */
record SweepStep(
        int writeQuorum, int writes, List<Double> latencies, int followerReads, int stale, double equalSeconds) {
    SweepStep {
        latencies = latencies.stream().sorted().toList();
    }

    double percentile(double percent) {
        return latencies.isEmpty()
                ? 0
                : latencies.get((int) Math.min(latencies.size() - 1L, Math.floor(latencies.size() * percent / 100)));
    }

    double successPercent() {
        return 100.0 * latencies.size() / writes;
    }

    double stalePercent() {
        return followerReads == 0 ? 0 : 100.0 * stale / followerReads;
    }
}
