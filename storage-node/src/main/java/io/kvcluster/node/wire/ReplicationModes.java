package io.kvcluster.node.wire;

import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.ReplicationMode;
import io.kvcluster.proto.kv.Replication;
import org.jspecify.annotations.Nullable;

/** Converts replication modes to and from their protobuf values and names. */
public final class ReplicationModes {
    /** The name of the option in all APIs. */
    public static final String FIELD = "replication";

    private static final String RULE = "async or sync";

    private ReplicationModes() {}

    /**
     * Returns the mode, or null if it is unspecified and the ring's default applies.
     *
     * @throws InvalidRequestException if the number is not a known mode
     */
    static @Nullable ReplicationMode decode(Replication wire, int number) {
        return switch (wire) {
            case REPLICATION_UNSPECIFIED -> null;
            case ASYNC -> ReplicationMode.ASYNC;
            case SYNC -> ReplicationMode.SYNC;
            case UNRECOGNIZED -> throw unknown(Integer.toString(number));
        };
    }

    static Replication encode(@Nullable ReplicationMode mode) {
        return switch (mode) {
            case null -> Replication.REPLICATION_UNSPECIFIED;
            case ASYNC -> Replication.ASYNC;
            case SYNC -> Replication.SYNC;
        };
    }

    /**
     * Parses a case-insensitive name.
     *
     * @throws InvalidRequestException if the name is not a known mode
     */
    public static ReplicationMode parse(String name) {
        for (ReplicationMode mode : ReplicationMode.values()) {
            if (mode.name().equalsIgnoreCase(name)) {
                return mode;
            }
        }
        throw unknown(name);
    }

    private static InvalidRequestException unknown(String given) {
        String message = FIELD + " '" + InvalidRequest.shorten(given) + "' is invalid; it must be " + RULE;
        return new InvalidRequest(Reason.INVALID_PARAMETER, FIELD, given, RULE, message).toException();
    }
}
