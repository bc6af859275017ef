package io.kvcluster.e2e.experiments;

import java.util.List;

/**
 * The measurements for one write quorum.
 *
 * @param copies the write quorum
 * @param asked the number of writes sent
 * @param latencies the sorted latencies of the acknowledged writes, in milliseconds
 * @param looks the number of follower reads, each sent right after an acknowledgement
 * @param stale the number of follower reads that missed the write
 * @param equalSeconds the time from the last acknowledgement until all replicas were equal
 */
record SweepStep(int copies, int asked, List<Double> latencies, int looks, int stale, double equalSeconds) {
    SweepStep {
        latencies = latencies.stream().sorted().toList();
    }

    double percentile(double percent) {
        return latencies.isEmpty()
                ? 0
                : latencies.get((int) Math.min(latencies.size() - 1L, Math.floor(latencies.size() * percent / 100)));
    }

    double successPercent() {
        return 100.0 * latencies.size() / asked;
    }

    double stalePercent() {
        return looks == 0 ? 0 : 100.0 * stale / looks;
    }
}
