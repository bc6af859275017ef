package io.kvcluster.comparison;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** One store under one workload, with its measurements. */
final class Contender {
    private static final double TICKS_PER_SECOND = 100;
    private static final int SECTOR_BYTES = 512;
    private static final int SECTORS_WRITTEN_FIELD = 6;

    /**
     * The result of one round.
     *
     * @param p50 median latency in milliseconds
     * @param p99 99th percentile latency in milliseconds
     * @param servers CPU time of the servers, in microseconds per operation
     * @param callers CPU time of the load driver, in microseconds per operation
     */
    record Run(double perSecond, double p50, double p99, double servers, double callers) {}

    /** @param amplification the bytes that each server wrote to its disk, per byte of key and value */
    record InitialLoad(double perSecond, double amplification) {}

    private final InitialLoad initialLoad;
    private final String store;
    private final Workload workload;
    private final List<String> servers;
    private final Driver driver;
    private final List<Run> runs = new ArrayList<>();

    /** @param pids comma-separated process IDs of the store's servers */
    Contender(String store, Workload workload, Driver driver, String pids) throws IOException {
        this.store = store;
        this.workload = workload;
        this.driver = driver;
        this.servers = List.of(pids.split(","));
        double writtenBefore = writtenBytes();
        double seconds = driver.fill(workload);
        int keyBytes = workload.key(workload.prefix(store), workload.keys()).length();
        long bytes = (long) workload.keys() * (keyBytes + workload.valueBytes());
        this.initialLoad =
                new InitialLoad(workload.keys() / seconds, (writtenBytes() - writtenBefore) / servers.size() / bytes);
    }

    InitialLoad initialLoad() {
        return initialLoad;
    }

    /**
     * Returns the bytes that the whole machine has written to the block device of the servers' data, or NaN if it has none. The
     * counters of a process would be far too high, because they count a whole folio for every small write.
     */
    private static double writtenBytes() throws IOException {
        long device = (Long) Files.getAttribute(Path.of(System.getProperty("comparison.directory")), "unix:dev");
        long major = device >> 8 & 0xfff;
        long minor = (device & 0xff) | (device >> 12 & 0xfff00);
        Path counters = Path.of("/sys/dev/block", major + ":" + minor, "stat");
        return Files.exists(counters)
                ? SECTOR_BYTES
                        * Double.parseDouble(Files.readString(counters).strip().split(" +")[SECTORS_WRITTEN_FIELD])
                : Double.NaN;
    }

    String store() {
        return store;
    }

    Workload workload() {
        return workload;
    }

    List<Run> runs() {
        return runs;
    }

    /** @param overwritePercent the updates that precede the warm-up, as a percentage of the keys */
    void warmUp(double seconds, int overwritePercent) throws IOException {
        driver.overwrite(workload, overwritePercent);
        run(seconds);
    }

    void measure(double seconds) throws IOException {
        runs.add(run(seconds));
    }

    private Run run(double seconds) throws IOException {
        List<String> callers = List.of(Long.toString(driver.pid()));
        double serversBefore = cpuSeconds(servers);
        double callersBefore = cpuSeconds(callers);
        Driver.Round round = driver.run(workload, seconds);
        double operations = round.operations();
        return new Run(
                operations / seconds,
                round.p50() / 1e3,
                round.p99() / 1e3,
                (cpuSeconds(servers) - serversBefore) * 1e6 / operations,
                (cpuSeconds(callers) - callersBefore) * 1e6 / operations);
    }

    private static double cpuSeconds(List<String> pids) throws IOException {
        double ticks = 0;
        for (String pid : pids) {
            String stat = Files.readString(Path.of("/proc", pid, "stat"));
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
            ticks += Double.parseDouble(fields[11]) + Double.parseDouble(fields[12]);
        }
        return ticks / TICKS_PER_SECOND;
    }
}
