package io.kvcluster.comparison;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.HdrHistogram.ConcurrentHistogram;

/**
 * Generates the load for one store. Each store has its own driver process for the whole benchmark, so its client stays
 * warm and other clients do not affect JIT compilation. Each input line is the duration of a round in seconds. The
 * first output line is the duration of the initial load in seconds. Each later one has the operation count, p50 and p99 in microseconds.
 */
final class Driver {
    private static final int CALLERS = 50;

    private Driver() {}

    /** Loads all keys, then runs the requested rounds. */
    public static void main(String[] args) throws Exception {
        PrintStream results = System.out;
        System.setOut(System.err); // keeps library output out of the results
        DataSet data = DataSet.of(args[0]);
        try (Peer peer = Peer.of(data.store(), args[1])) {
            Load load = new Load(peer, data, CALLERS, Double.parseDouble(args[2]));
            long start = System.nanoTime();
            load.fill();
            results.println((System.nanoTime() - start) / 1e9);
            BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String seconds = lines.readLine(); seconds != null; seconds = lines.readLine()) {
                ConcurrentHistogram micros = load.run(Double.parseDouble(seconds));
                results.printf(
                        Locale.ROOT,
                        "%d,%d,%d%n",
                        micros.getTotalCount(),
                        micros.getValueAtPercentile(50),
                        micros.getValueAtPercentile(99));
            }
        }
        System.exit(0); // third-party clients leave threads running
    }
}
