package io.kvcluster.comparison;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.HdrHistogram.ConcurrentHistogram;

/**
 * The callers of one store, in a process of their own that lives as long as the benchmark: a client is as warm as its store, and no other one's
 * calls shape its code. Each line of standard input is a run's seconds; the answer is operations, and their p50 and p99 in microseconds.
 */
final class Driver {
    private static final int CALLERS = 50;

    private Driver() {}

    /** Fills the store first. */
    public static void main(String[] args) throws Exception {
        PrintStream answers = System.out;
        System.setOut(System.err); // libraries may print
        try (Peer peer = Peer.of(args[0], args[1])) {
            Load load = new Load(peer, args[0] + "/", CALLERS, Double.parseDouble(args[2]));
            load.fill();
            BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String seconds = lines.readLine(); seconds != null; seconds = lines.readLine()) {
                ConcurrentHistogram micros = load.run(Double.parseDouble(seconds));
                answers.printf(
                        Locale.ROOT,
                        "%d,%d,%d%n",
                        micros.getTotalCount(),
                        micros.getValueAtPercentile(50),
                        micros.getValueAtPercentile(99));
            }
        }
        System.exit(0); // clients of others leave threads behind
    }
}
