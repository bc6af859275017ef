package io.kvcluster.kubeapi.table;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;

/** Formats durations as kubectl does: at most two units, with less precision for longer durations. */
public final class Age {
    private Age() {}

    /** Formats the time since a timestamp, or returns {@code <unknown>} if the timestamp is empty. */
    public static String since(String timestamp, Instant now) {
        try {
            return of(Duration.between(OffsetDateTime.parse(timestamp).toInstant(), now));
        } catch (DateTimeException e) {
            return timestamp.isEmpty() ? "<unknown>" : "<invalid>";
        }
    }

    static String of(Duration age) {
        long seconds = age.toSeconds();
        if (seconds < -1) {
            return "<invalid>";
        }
        seconds = Math.max(0, seconds);
        long minutes = seconds / 60;
        long hours = minutes / 60;
        long days = hours / 24;
        if (seconds < 120) {
            return seconds + "s";
        }
        if (minutes < 10) {
            return formatTwoUnits(minutes, "m", seconds % 60, "s");
        }
        if (hours < 3) {
            return minutes + "m";
        }
        if (hours < 8) {
            return formatTwoUnits(hours, "h", minutes % 60, "m");
        }
        if (hours < 48) {
            return hours + "h";
        }
        if (days < 8) {
            return formatTwoUnits(days, "d", hours % 24, "h");
        }
        return days < 730 ? days + "d" : formatTwoUnits(days / 365, "y", days % 365, "d");
    }

    private static String formatTwoUnits(long large, String largeUnit, long small, String smallUnit) {
        return large + largeUnit + (small == 0 ? "" : small + smallUnit);
    }
}
