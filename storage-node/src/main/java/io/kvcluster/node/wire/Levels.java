package io.kvcluster.node.wire;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Reason;
import io.kvcluster.proto.kv.Consistency;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Converts consistency levels to and from their protobuf values and names. */
public final class Levels {
    private Levels() {}

    /**
     * Returns the level, or null if it is unspecified and the ring's default applies.
     *
     * @throws InvalidRequestException if the number is not a known level
     */
    public static @Nullable ConsistencyLevel decode(Consistency wire, int number) {
        if (wire == Consistency.UNRECOGNIZED) {
            throw unknown(Integer.toString(number));
        }
        return known(wire);
    }

    /** Decodes the level in a response. It is informational, so an unknown level from a newer peer maps to EVENTUAL. */
    static ConsistencyLevel decodeServedLevel(Consistency wire) {
        ConsistencyLevel level = known(wire);
        return level == null ? ConsistencyLevel.EVENTUAL : level;
    }

    private static @Nullable ConsistencyLevel known(Consistency wire) {
        return switch (wire) {
            case CONSISTENCY_UNSPECIFIED, UNRECOGNIZED -> null;
            case LOCAL -> ConsistencyLevel.LOCAL;
            case ONE -> ConsistencyLevel.ONE;
            case EVENTUAL -> ConsistencyLevel.EVENTUAL;
            case QUORUM -> ConsistencyLevel.QUORUM;
            case ALL -> ConsistencyLevel.ALL;
            case STRONG -> ConsistencyLevel.STRONG;
        };
    }

    public static Consistency encode(@Nullable ConsistencyLevel level) {
        return switch (level) {
            case null -> Consistency.CONSISTENCY_UNSPECIFIED;
            case LOCAL -> Consistency.LOCAL;
            case ONE -> Consistency.ONE;
            case EVENTUAL -> Consistency.EVENTUAL;
            case QUORUM -> Consistency.QUORUM;
            case ALL -> Consistency.ALL;
            case STRONG -> Consistency.STRONG;
        };
    }

    /** Returns the lower-case name used in URLs, JSON and metrics. */
    public static String name(ConsistencyLevel level) {
        return level.name().toLowerCase(Locale.ROOT);
    }

    /**
     * The case-insensitive inverse of {@link #name}.
     *
     * @throws InvalidRequestException if the name is not a known level
     */
    public static ConsistencyLevel parse(String name) {
        for (ConsistencyLevel level : ConsistencyLevel.values()) {
            if (level.name().equalsIgnoreCase(name)) {
                return level;
            }
        }
        throw unknown(name);
    }

    private static InvalidRequestException unknown(String given) {
        return new InvalidRequest(
                        Reason.INVALID_CONSISTENCY,
                        "consistency",
                        given,
                        RequestRules.LEVELS,
                        "consistency '" + InvalidRequest.shorten(given) + "' is invalid; it must be one of "
                                + RequestRules.LEVELS)
                .toException();
    }
}
