package io.kvcluster.e2e.result;

import io.kvcluster.e2e.testbed.Settings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Locale;

/**
 * Records a wall-clock measurement together with its limit. A missed limit never fails the test, because it depends on the load of the machine.
 * Each measurement is printed as a table row and appended to the file {@code e2e.timing.file}, if set. {@code make bench SUITE=timing} prints that
 * file and fails if a row says {@code MISSED}.
 */
public final class Timing {
    /** Every test that calls this class must have this tag, or {@code make bench SUITE=timing} does not run it. */
    public static final String TAG = "records-timing";

    private Timing() {}

    public static void atMost(String name, Duration measured, Duration limit) {
        record(
                name,
                measured.toMillis() + " ms",
                "at most " + limit.toMillis() + " ms",
                measured.compareTo(limit) <= 0);
    }

    public static void rateAtLeast(String name, double perSecond, double minimum) {
        record(name, rate(perSecond), "at least " + rate(minimum), perSecond >= minimum);
    }

    private static String rate(double perSecond) {
        return String.format(Locale.ROOT, "%.0f op/s", perSecond);
    }

    private static void record(String name, String measured, String limit, boolean met) {
        String row = "| %s | %s | %s | %s |\n".formatted(name, measured, limit, met ? "met" : "MISSED");
        System.out.print("e2e timing " + row);
        Settings.text("timing.file").map(Path::of).ifPresent(file -> append(file, row));
    }

    private static void append(Path file, String row) {
        try {
            Files.writeString(file, row, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException("failed to append to " + file, e);
        }
    }
}
