package io.kvcluster.operator;

import io.fabric8.kubernetes.client.extended.leaderelection.LeaderCallbacks;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The leader election state of this replica. Updated by the election thread. */
final class Leadership {
    private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);

    private volatile boolean leading;
    private volatile String leader = "";
    private volatile boolean stopping;

    /** @param alone true if leader election is disabled, so this replica always leads */
    Leadership(boolean alone) {
        leading = alone;
    }

    boolean isLeading() {
        return leading;
    }

    /** Returns the pod that holds the lease, or empty if it is unknown or is this pod. */
    Optional<String> otherLeader() {
        return leading || leader.isEmpty() ? Optional.empty() : Optional.of(leader);
    }

    /** Marks the start of shutdown, after which losing the lease is expected. */
    void stop() {
        stopping = true;
    }

    LeaderCallbacks callbacks() {
        return new LeaderCallbacks(
                () -> leading = true, this::stoppedLeading, name -> leader = name == null ? "" : name);
    }

    /**
     * Halts the process when the lease is lost, because its state is then stale. A graceful exit would deadlock:
     * shutdown stops the election, which waits for this callback.
     */
    private void stoppedLeading() {
        leading = false;
        if (!stopping) {
            LOG.error("event=lease-lost leader={} : exiting so that the operator restarts", leader);
            Runtime.getRuntime().halt(1);
        }
    }
}
