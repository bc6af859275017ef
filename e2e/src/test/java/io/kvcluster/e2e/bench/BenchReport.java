package io.kvcluster.e2e.bench;

import com.google.errorprone.annotations.FormatMethod;
import io.kvcluster.e2e.result.Machine;
import io.kvcluster.e2e.testbed.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;

/** Prints Markdown tables and keeps them in {@code e2e/target/bench-NAME.md}. */
public final class BenchReport {
    private final Path file;

    public BenchReport(String name) throws IOException {
        this.file = Path.of("target", "bench-" + name + ".md");
        Files.deleteIfExists(file);
        line("%nMachine: %s%n", Machine.describe());
    }

    @FormatMethod
    public void line(String format, Object... values) throws IOException {
        String text = String.format(Locale.ROOT, format, values) + "\n";
        System.out.print(text);
        Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    public static <T extends Comparable<T>> T median(List<T> rounds) {
        return rounds.stream().sorted().toList().get(rounds.size() / 2);
    }

    public static String verdict(boolean met) {
        return met ? "met" : "MISSED";
    }

    /** Returns a setting of the benchmark, which the user passes to make under the given name. */
    public static int setting(String property, String variable, int otherwise, int least) {
        String text = Settings.text("bench." + property).orElse(Integer.toString(otherwise));
        if (!text.matches("\\d{1,9}") || Integer.parseInt(text) < least) {
            throw new IllegalArgumentException(
                    variable + " is '" + text + "', but must be an integer from " + least + " to 999999999");
        }
        return Integer.parseInt(text);
    }
}
