package io.kvcluster.comparison;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** One store under test, with its load driver process and its measurements. */
final class Contender implements AutoCloseable {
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
    private final String name;
    private final List<String> servers;
    private final Process driver;
    private final Writer commands;
    private final BufferedReader results;
    private final List<Run> runs = new ArrayList<>();

    /** @param pids comma-separated process IDs of the store's servers */
    Contender(String name, String addresses, String pids, double reads) throws IOException {
        this.name = name;
        this.servers = List.of(pids.split(","));
        List<String> command = new ArrayList<>();
        ProcessHandle.current().info().command().ifPresent(command::add);
        command.addAll(List.of(
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Driver.class.getName()));
        command.addAll(List.of(name, addresses, Double.toString(reads)));
        double writtenBefore = writtenBytes();
        this.driver = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        this.commands = driver.outputWriter(StandardCharsets.UTF_8);
        this.results = driver.inputReader(StandardCharsets.UTF_8);
        DataSet data = DataSet.of(name);
        double seconds = Double.parseDouble(readResult());
        this.initialLoad = new InitialLoad(
                data.keys() / seconds, (writtenBytes() - writtenBefore) / servers.size() / data.bytes());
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
                ? SECTOR_BYTES * Double.parseDouble(Files.readString(counters).strip().split(" +")[SECTORS_WRITTEN_FIELD])
                : Double.NaN;
    }

    private String readResult() throws IOException {
        String result = results.readLine();
        if (result == null) {
            throw new IllegalStateException("the load driver for " + name + " exited; see its output above");
        }
        return result;
    }

    String name() {
        return name;
    }

    List<Run> runs() {
        return runs;
    }

    void warmUp(double seconds) throws IOException {
        run(seconds);
    }

    void measure(double seconds) throws IOException {
        runs.add(run(seconds));
    }

    private Run run(double seconds) throws IOException {
        List<String> callers = List.of(Long.toString(driver.pid()));
        double serversBefore = cpuSeconds(servers);
        double callersBefore = cpuSeconds(callers);
        commands.write(seconds + "\n");
        commands.flush();
        String[] parts = readResult().split(",");
        double operations = Double.parseDouble(parts[0]);
        return new Run(
                operations / seconds,
                Double.parseDouble(parts[1]) / 1e3,
                Double.parseDouble(parts[2]) / 1e3,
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

    @Override
    public void close() throws IOException {
        commands.close();
    }
}
