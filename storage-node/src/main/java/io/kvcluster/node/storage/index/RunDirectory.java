package io.kvcluster.node.storage.index;

import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.Disk.DiskFile;
import io.kvcluster.node.seams.Environment.Worker;
import io.kvcluster.node.storage.log.Invariant;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The run files of all indexes of a store, and the thread that writes and deletes them. Thread-safe. */
public final class RunDirectory {
    /** Relative to the data directory. It also holds the checkpoint and the temporary files of a rebuild. */
    public static final String NAME = "index";

    private static final Logger log = LoggerFactory.getLogger(RunDirectory.class);
    private static final Pattern RUN = Pattern.compile("(\\d{1,18})\\.sst");

    private final Disk disk;
    private final Worker worker;
    private final AtomicLong lastNumber = new AtomicLong();

    /** @param worker must have one thread */
    public RunDirectory(Disk disk, Worker worker) throws IOException {
        this.disk = disk;
        this.worker = worker;
        for (String name : disk.list(NAME)) {
            Matcher run = RUN.matcher(name);
            if (run.matches()) {
                lastNumber.accumulateAndGet(Long.parseLong(run.group(1)), Math::max);
            }
        }
    }

    /**
     * Opens and verifies runs. Blocks.
     *
     * @throws IOException if a file is missing or damaged
     */
    public RunSet open(List<RunFile> files) throws IOException {
        List<Run> runs = new ArrayList<>();
        try {
            for (RunFile file : files) {
                runs.add(open(file.name()));
                if (!runs.getLast().file().equals(file)) {
                    throw new IOException(file.name() + " has changed since it was written");
                }
            }
            return new RunSet(runs);
        } finally {
            runs.forEach(Run::release);
        }
    }

    Run open(String name) throws IOException {
        try (DiskFile file = disk.open(name)) {
            return verify(name, file.length(), file.map());
        }
    }

    /** Takes ownership of the mapping. */
    Run verify(String name, long length, Disk.Mapping mapping) throws IOException {
        try {
            return new Run(this, name, length, mapping);
        } catch (RuntimeException | InternalError damaged) {
            mapping.close();
            throw new IOException(name + " is damaged or unreadable: " + damaged.getMessage(), damaged);
        }
    }

    String newName() {
        return NAME + "/" + lastNumber.incrementAndGet() + ".sst";
    }

    DiskFile create(String name) throws IOException {
        return disk.create(name, 0);
    }

    /** Deletes a file, or leaves that to the next start. Blocks. */
    public void delete(String name) {
        try {
            disk.delete(name);
        } catch (IOException failed) {
            log.warn("Failed to delete {}; it will be deleted at the next start", name, failed);
        }
    }

    /** Runs the task after all earlier ones. */
    public void execute(Runnable task) {
        Invariant.check(worker.offer(task), "the index worker must have space for one task per job and run");
    }
}
