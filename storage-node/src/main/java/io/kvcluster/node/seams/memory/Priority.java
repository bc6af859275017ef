package io.kvcluster.node.seams.memory;

/** The order in which reservations are refused as memory fills. */
public enum Priority {
    /** Large work that has not started, and background work. */
    LOW(2),
    /** Large work that continues an admitted operation. */
    NORMAL(3),
    /** Small work, which therefore finds memory however many large values are in flight. */
    HIGH(4);

    /** The largest reservation that counts as small. */
    public static final int SMALL_BYTES = 16 << 10;

    private final int quarters;

    Priority(int quarters) {
        this.quarters = quarters;
    }

    public static Priority forSize(long bytes) {
        return bytes <= SMALL_BYTES ? HIGH : NORMAL;
    }

    /** Returns the part of a limit that this priority may use. */
    long partOf(long bytes) {
        return bytes / 4 * quarters;
    }
}
