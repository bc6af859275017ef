package io.kvcluster.node.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The event log of a run. Each line has the virtual time, the source and the event. Lines are built only if tracing is
 * enabled.
 */
final class Trace {
    private final boolean enabled;
    private final LongSupplier nanos;
    private final List<String> lines = new ArrayList<>();

    Trace(boolean enabled, LongSupplier nanos) {
        this.enabled = enabled;
        this.nanos = nanos;
    }

    boolean isEnabled() {
        return enabled;
    }

    void log(String who, Supplier<String> what) {
        if (enabled) {
            long micros = nanos.getAsLong() / 1_000;
            lines.add(String.format(
                    Locale.ROOT, "%6d.%03d ms  %-9s %s", micros / 1_000, micros % 1_000, who, what.get()));
        }
    }

    List<String> lines() {
        return List.copyOf(lines);
    }
}
