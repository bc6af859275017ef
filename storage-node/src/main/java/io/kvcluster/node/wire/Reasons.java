package io.kvcluster.node.wire;

import io.kvcluster.node.command.Reason;

/** Converts reason codes to and from protobuf by name. A test keeps the two enums in sync. */
public final class Reasons {
    private Reasons() {}

    public static io.kvcluster.proto.kv.Reason encode(Reason reason) {
        return io.kvcluster.proto.kv.Reason.valueOf(reason.name());
    }

    /** Maps an unknown reason from a newer node to INTERNAL. The error message still describes the cause. */
    public static Reason decode(io.kvcluster.proto.kv.Reason reason) {
        return switch (reason) {
            case UNRECOGNIZED, REASON_UNSPECIFIED -> Reason.INTERNAL;
            default -> Reason.valueOf(reason.name());
        };
    }
}
