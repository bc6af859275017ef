package io.kvcluster.comparison;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.HdrHistogram.ConcurrentHistogram;

/**
 * The process that generates the load for one store. It lives for the whole benchmark, so its client stays warm, and other
 * clients do not affect its JIT compilation.
 */
final class Driver implements AutoCloseable {

    /** The latencies are in microseconds. */
    record Round(double operations, double p50, double p99) {}

    private final String store;
    private final Process process;
    private final Writer commands;
    private final BufferedReader results;

    Driver(String store, String addresses) throws IOException {
        this.store = store;
        this.process = new ProcessBuilder(
                        ProcessHandle.current().info().command().orElseThrow(),
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Driver.class.getName(),
                        store,
                        addresses)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        this.commands = process.outputWriter(StandardCharsets.UTF_8);
        this.results = process.inputReader(StandardCharsets.UTF_8);
    }

    long pid() {
        return process.pid();
    }

    /** Loads the keys of the workload, and returns the duration in seconds. */
    double fill(Workload workload) throws IOException {
        return call("fill@" + workload.name()).sum();
    }

    void overwrite(Workload workload, int percent) throws IOException {
        call("overwrite@" + workload.name() + "@" + percent);
    }

    Round run(Workload workload, double seconds) throws IOException {
        double[] figures = call(seconds + "@" + workload.name()).toArray();
        return new Round(figures[0], figures[1], figures[2]);
    }

    private DoubleStream call(String command) throws IOException {
        commands.write(command + "\n");
        commands.flush();
        String result = results.readLine();
        if (result == null) {
            throw new IllegalStateException("the load driver for " + store + " exited; see its output above");
        }
        return Stream.of(result.split(",")).mapToDouble(Double::parseDouble);
    }

    @Override
    public void close() throws IOException {
        commands.close();
    }

    /** Executes each line of the input, and prints one line of figures for it. */
    public static void main(String[] args) throws Exception {
        PrintStream results = System.out;
        System.setOut(System.err); // keeps library output out of the results
        try (Peer peer = Peer.of(args[0], args[1])) {
            Map<String, Load> loads = new HashMap<>();
            BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                String[] command = line.split("@", -1);
                Load load = loads.computeIfAbsent(command[1], name -> new Load(peer, args[0], Workload.of(name)));
                if (command[0].equals("fill")) {
                    long start = System.nanoTime();
                    load.fill();
                    results.println((System.nanoTime() - start) / 1e9);
                } else if (command[0].equals("overwrite")) {
                    load.overwrite(Integer.parseInt(command[2]));
                    results.println(0);
                } else {
                    ConcurrentHistogram micros = load.run(Double.parseDouble(command[0]));
                    results.println(micros.getTotalCount() + "," + micros.getValueAtPercentile(50) + ","
                            + micros.getValueAtPercentile(99));
                }
            }
        } catch (Exception failed) {
            failed.printStackTrace();
            System.exit(1);
        }
        System.exit(0); // third-party clients leave threads running
    }
}
