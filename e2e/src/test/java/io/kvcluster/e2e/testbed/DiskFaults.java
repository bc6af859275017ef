package io.kvcluster.e2e.testbed;

import java.nio.file.Path;
import java.util.List;

/** Faults that remove data from a pod's volume. */
public interface DiskFaults {
    /** From now on, {@link #cutPower} discards the writes of this pod that have not been synced. */
    void trackUnsyncedWrites(String pod);

    /** Switches off the machines of these pods. {@link Target#startNode} boots each of them again. */
    void cutPower(List<String> pods);

    /**
     * Flips one bit in every occurrence of the text in the log of a pod that {@link Target#killNode} has stopped.
     *
     * @return the number of occurrences
     */
    int damageLog(String pod, String text);

    /** Returns the data directory of a pod whose machine is stopped. */
    Path dataDirectory(String pod);
}
