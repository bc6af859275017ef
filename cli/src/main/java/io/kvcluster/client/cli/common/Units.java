package io.kvcluster.client.cli.common;

import java.time.Duration;
import java.util.Locale;

/** Formats counts, sizes and durations for display. */
public final class Units {
    private static final String BAR = "█";

    private Units() {}

    public static String count(double number) {
        return String.format(Locale.ROOT, number < 100 ? "%,.1f" : "%,.0f", number);
    }

    public static String count(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }

    /** Formats a count with a regular noun, as in "1 hint" and "2 hints". */
    public static String count(long number, String noun) {
        return count(number) + " " + noun + (number == 1 ? "" : "s");
    }

    /** Formats a number without a trailing ".0", as in 99.9 and 50. */
    public static String plain(double number) {
        return number == Math.rint(number) ? String.valueOf((long) number) : String.valueOf(number);
    }

    public static String bytes(double bytes) {
        String[] units = {"B", "KiB", "MiB", "GiB", "TiB"};
        int unit = 0;
        double value = bytes;
        while (value >= 1024 && unit < units.length - 1) {
            value /= 1024;
            unit++;
        }
        return String.format(Locale.ROOT, unit == 0 ? "%.0f %s" : "%.1f %s", value, units[unit]);
    }

    public static String duration(Duration duration) {
        long seconds = Math.max(0, duration.toSeconds());
        if (seconds < 120) {
            return seconds + "s";
        }
        if (seconds < 7200) {
            return seconds / 60 + "m" + (seconds % 60 == 0 ? "" : seconds % 60 + "s");
        }
        return seconds < 172_800 ? seconds / 3600 + "h" + seconds % 3600 / 60 + "m" : seconds / 86_400 + "d";
    }

    /** Formats microseconds as milliseconds. */
    public static String millis(double micros) {
        return String.format(Locale.ROOT, "%.2f ms", micros / 1000);
    }

    /** @param fraction the filled part, 0 to 1 */
    public static String bar(double fraction, int width) {
        int full = (int) Math.round(Math.clamp(fraction, 0, 1) * width);
        return BAR.repeat(full) + "·".repeat(width - full);
    }

    /**
     * Returns the bar and percentage that start a progress line.
     *
     * @param fraction the completed part, 0 to 1
     */
    public static String progress(double fraction) {
        return bar(fraction, 20) + String.format(Locale.ROOT, " %3.0f%%  ", fraction * 100);
    }
}
