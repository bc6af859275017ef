package io.kvcluster.node.storage;

import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.DiskFullException;
import io.kvcluster.node.seams.Environment;
import io.kvcluster.node.storage.log.Durability;
import io.kvcluster.node.storage.log.SmallFile;
import io.kvcluster.node.storage.log.StoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Records disk failures across restarts. The third failure within an hour marks the store as permanently failed. */
final class FailureRecord {
    static final String NAME = "failures";
    static final int MAX_TOLERATED_FAILURES = 2;
    static final long WINDOW_MILLIS = 3_600_000;
    /** Process exit code after a disk failure: EX_IOERR from sysexits. */
    static final int EXIT_IO = 74;

    private FailureRecord() {}

    /**
     * The contents of the file.
     *
     * @param atMillis wall-clock times of recent failures
     * @param failed whether the store has failed permanently
     */
    record Failures(List<Long> atMillis, boolean failed, String lastWhy) {
        static final Failures NONE = new Failures(List.of(), false, "");

        Failures {
            atMillis = List.copyOf(atMillis);
        }

        /** Ignores a failure caused by a full disk, which earlier releases recorded as a disk failure. */
        boolean failedForGood() {
            return failed && !lastWhy.contains(DiskFullException.class.getSimpleName());
        }

        Failures with(long nowMillis, String why) {
            List<Long> recent = new ArrayList<>(atMillis);
            recent.removeIf(at -> nowMillis - at > WINDOW_MILLIS);
            recent.add(nowMillis);
            return new Failures(recent, failed || recent.size() > MAX_TOLERATED_FAILURES, why);
        }
    }

    static Failures read(Disk disk) throws IOException, StoreException {
        return SmallFile.read(disk, NAME, Failures.class).orElse(Failures.NONE);
    }

    private static void recordFailure(Disk disk, long nowMillis, String why) throws IOException, StoreException {
        SmallFile.write(disk, NAME, read(disk).with(nowMillis, why));
    }

    /** Records a fatal log error for the next start and halts the process, because the state on disk is unknown. */
    static void halt(Environment environment, Durability durability, IOException failed) {
        Disk disk = environment.disk();
        boolean full = failed instanceof DiskFullException;
        String why = (full ? "the log's disk is full: " : "the log's disk failed: ") + failed;
        try {
            if (durability instanceof Durability.Periodic) {
                StoreFiles.markFsyncFailed(disk);
            }
            if (!full) {
                recordFailure(disk, environment.clock().wallMillis(), why);
            }
        } catch (IOException | StoreException alsoFailed) {
            why += "; failed to record the failure: " + alsoFailed;
        }
        environment.halt(EXIT_IO, why);
    }
}
