package io.kvcluster.node.seams.experiment;

import java.io.IOException;
import java.io.StringReader;
import java.util.Arrays;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The faults specified by a fault file. The file has {@code name=value} lines; an omitted name means no fault.
 *
 * @param clockOffsetMillis {@code clock.offset-millis}: added to the wall clock; changing it makes the clock jump
 * @param clockDriftPpm {@code clock.drift-ppm}: how much too fast the wall clock runs, starting when the file is read
 * @param cut {@code peers.cut}: the direction in which traffic is blocked
 * @param delayMillis {@code peers.delay-millis}: delay added to each frame in each direction
 * @param hosts {@code peers.hosts}: addresses of the peers that are blocked or delayed; empty ({@code *} in the file)
 *     means all
 * @param freeBytes {@code disk.free-bytes}: upper limit on free disk space; empty means no limit
 * @param powerCuts {@code disk.power-cuts}: while set, the disk tracks unsynced writes; increasing it simulates a power
 *     loss
 */
record Faults(
        long clockOffsetMillis,
        long clockDriftPpm,
        Cut cut,
        long delayMillis,
        Set<String> hosts,
        OptionalLong freeBytes,
        OptionalLong powerCuts) {
    private static final long MAX_OFFSET_MILLIS = 30 * 86_400_000L;
    private static final long MAX_DRIFT_PPM = 500_000;
    private static final long MAX_DELAY_MILLIS = 60_000;

    static final Faults NONE = new Faults(0, 0, Cut.NONE, 0, Set.of(), OptionalLong.empty(), OptionalLong.empty());

    private static final Set<String> NAMES = new TreeSet<>(Set.of(
            "clock.offset-millis",
            "clock.drift-ppm",
            "peers.cut",
            "peers.delay-millis",
            "peers.hosts",
            "disk.free-bytes",
            "disk.power-cuts"));

    enum Cut {
        NONE,
        /** Outgoing traffic is blocked. */
        TO,
        /** Incoming traffic is blocked. */
        FROM,
        BOTH
    }

    Faults {
        hosts = Set.copyOf(hosts);
    }

    /** @throws IllegalArgumentException if the text is invalid; the message names the field, the value and the rule */
    static Faults parse(String text) {
        Properties lines = new Properties();
        try {
            lines.load(new StringReader(text));
        } catch (IOException impossible) {
            throw new IllegalArgumentException("the fault file cannot be read: " + impossible.getMessage());
        }
        for (String name : lines.stringPropertyNames()) {
            if (!NAMES.contains(name)) {
                throw new IllegalArgumentException(name + " is not a known fault; valid names are " + NAMES);
            }
        }
        return new Faults(
                number(lines, "clock.offset-millis", -MAX_OFFSET_MILLIS, MAX_OFFSET_MILLIS),
                number(lines, "clock.drift-ppm", -MAX_DRIFT_PPM, MAX_DRIFT_PPM),
                cut(lines.getProperty("peers.cut", "none").strip()),
                number(lines, "peers.delay-millis", 0, MAX_DELAY_MILLIS),
                hosts(lines.getProperty("peers.hosts", "*").strip()),
                optionalCount(lines, "disk.free-bytes"),
                optionalCount(lines, "disk.power-cuts"));
    }

    private static OptionalLong optionalCount(Properties lines, String name) {
        return lines.containsKey(name) ? OptionalLong.of(number(lines, name, 0, Long.MAX_VALUE)) : OptionalLong.empty();
    }

    private static long number(Properties lines, String name, long min, long max) {
        String value = lines.getProperty(name, "0").strip();
        try {
            long number = Long.parseLong(value);
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException notOne) {
            // Reported below, like an out-of-range value.
        }
        throw new IllegalArgumentException(
                name + " is \"" + value + "\": it must be a whole number from " + min + " to " + max);
    }

    private static Cut cut(String value) {
        return Arrays.stream(Cut.values())
                .filter(cut -> cut.name().toLowerCase(Locale.ROOT).equals(value))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "peers.cut is \"" + value + "\": it must be none, to, from or both"));
    }

    private static Set<String> hosts(String value) {
        if (value.equals("*")) {
            return Set.of();
        }
        Set<String> hosts =
                Arrays.stream(value.split(",", -1)).map(String::strip).collect(Collectors.toSet());
        if (hosts.contains("") || hosts.contains("*")) {
            throw new IllegalArgumentException(
                    "peers.hosts is \"" + value + "\": it must be * or a comma-separated list of addresses");
        }
        return hosts;
    }

    boolean blocksTo(String host) {
        return (cut == Cut.TO || cut == Cut.BOTH) && appliesTo(host);
    }

    boolean blocksFrom(String host) {
        return (cut == Cut.FROM || cut == Cut.BOTH) && appliesTo(host);
    }

    /** Returns true if either direction is blocked, so that no round trip can complete. */
    boolean blocksEitherDirection(String host) {
        return cut != Cut.NONE && appliesTo(host);
    }

    long delayNanos(String host) {
        return appliesTo(host) ? delayMillis * 1_000_000 : 0;
    }

    private boolean appliesTo(String host) {
        return hosts.isEmpty() || hosts.contains(host);
    }
}
