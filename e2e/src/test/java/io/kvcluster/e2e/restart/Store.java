package io.kvcluster.e2e.restart;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** A running store with three members. */
interface Store {
    /** Returns the time from the store's creation until all members were ready. */
    Duration timeUntilReady();

    /** Gracefully restarts one member at a time, and returns when the last one is ready. */
    void restart() throws IOException;

    /** Returns the CPU time of each member's process. */
    List<Duration> cpuTimes();
}
