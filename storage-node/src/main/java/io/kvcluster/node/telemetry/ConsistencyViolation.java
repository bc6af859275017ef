package io.kvcluster.node.telemetry;

/** Values of the {@code kind} label of the consistency violation counter. A test triggers each one. */
public enum ConsistencyViolation {
    /** Two different values have the same dot. */
    DOT_REUSE,
    /** Two different rings have the same epoch. */
    RING_FORK,
    /** A client write arrived at or below the repair watermark. */
    CLIENT_WRITE_BELOW_WATERMARK,
    /** Stored bytes do not match their checksum. */
    CHECKSUM
}
