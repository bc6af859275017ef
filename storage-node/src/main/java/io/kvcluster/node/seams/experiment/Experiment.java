package io.kvcluster.node.seams.experiment;

import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.Transport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs experiment mode for one node. The fault file is read at startup and then polled every 50 ms; a missing file
 * means no faults. The active faults are written to a sibling file with the suffix {@code .applied}, so that a test can
 * tell when they take effect. An invalid file is logged as an error and changes nothing.
 */
public final class Experiment {
    private static final Logger LOG = LoggerFactory.getLogger(Experiment.class);
    private static final long POLL_INTERVAL_NANOS = 50_000_000;
    private static final long MAX_FILE_BYTES = 64 * 1024;

    private final Path file;
    private final Clock real;
    private final List<FaultInjectingTransport<?>> transports = new ArrayList<>();
    private final List<PowerLossDisk> disks = new ArrayList<>();
    private volatile ActiveFaults active;
    private String lastText;

    private Experiment(Path file, Clock real) throws IOException {
        this.file = file;
        this.real = real;
        this.lastText = read();
        this.active = new ActiveFaults(Faults.parse(lastText), real.nanos());
    }

    /** @throws IOException if the file exists but is unreadable or invalid */
    public static Experiment watching(Path file, Clock real) throws IOException {
        try {
            Experiment experiment = new Experiment(file, real);
            LOG.warn(
                    "event=experiment-mode file={}: FAULT INJECTION IS ENABLED; do not use this node for real data",
                    file);
            experiment.reportApplied();
            return experiment;
        } catch (IllegalArgumentException malformed) {
            throw new IOException("fault file " + file + ": " + malformed.getMessage(), malformed);
        }
    }

    public Clock clock() {
        return new SkewedClock(real, () -> active);
    }

    /** Wraps the disk. Call before {@link #start}. */
    public Disk disk(Disk disk) {
        PowerLossDisk powered =
                new PowerLossDisk(disk, () -> active.faults().powerCuts().isPresent());
        disks.add(powered);
        return new FullDisk(powered, () -> active.faults());
    }

    /**
     * Wraps the transport. Call before {@link #start}.
     *
     * @param loop runs timers, and closes links that never reached the real transport
     * @param size returns a frame's size in bytes
     */
    public <F> Transport<F> transport(Transport<F> transport, Loop loop, ToIntFunction<F> size) {
        FaultInjectingTransport<F> cut =
                new FaultInjectingTransport<>(transport, () -> active.faults(), real, loop, size);
        transports.add(cut);
        return cut;
    }

    /** Starts polling the file on the given loop, which must be allowed to block. */
    public void start(Loop loop) {
        loop.post(() -> poll(loop));
    }

    private void poll(Loop loop) {
        loop.schedule(POLL_INTERVAL_NANOS, () -> poll(loop));
        try {
            String text = read();
            if (!text.equals(lastText)) {
                lastText = text;
                long powerCuts = active.faults().powerCuts().orElse(Long.MAX_VALUE);
                active = new ActiveFaults(Faults.parse(text), real.nanos());
                if (active.faults().powerCuts().orElse(0) > powerCuts) {
                    for (PowerLossDisk disk : disks) {
                        disk.cutPower();
                    }
                }
                transports.forEach(FaultInjectingTransport::faultsChanged);
                reportApplied();
            }
        } catch (IOException | IllegalArgumentException problem) {
            LOG.error(
                    "event=experiment-refused file={} reason=\"{}\" stays=\"{}\"",
                    file,
                    problem.getMessage(),
                    active.faults());
        }
    }

    private String read() throws IOException {
        try {
            if (Files.size(file) > MAX_FILE_BYTES) {
                throw new IOException("fault file " + file + " has more than " + MAX_FILE_BYTES + " bytes");
            }
            return Files.readString(file);
        } catch (NoSuchFileException healthy) {
            return "";
        }
    }

    private void reportApplied() throws IOException {
        LOG.warn("event=experiment faults=\"{}\"", active.faults());
        Path applied = file.resolveSibling(file.getFileName() + ".applied");
        Path fresh = file.resolveSibling(file.getFileName() + ".applied.new");
        Files.writeString(fresh, lastText);
        Files.move(fresh, applied, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }
}
