package io.kvcluster.node.storage.log;

/** Determines when a write is acknowledged. */
public sealed interface Durability {
    /** Acknowledges a write after the fsync that covers it. */
    record Fsync() implements Durability {}

    /**
     * Acknowledges a write before its fsync, which runs periodically. A power loss can lose up to one interval of
     * writes.
     *
     * @param millis the fsync interval, 1..60,000
     */
    record Periodic(long millis) implements Durability {
        public Periodic {
            if (millis < 1 || millis > 60_000) {
                throw new IllegalArgumentException("durability Periodic:" + millis
                        + " is invalid: the interval must be between 1 and 60000 milliseconds");
            }
        }
    }

    /**
     * Parses {@code Fsync} or {@code Periodic:MILLIS}.
     *
     * @throws IllegalArgumentException for any other text
     */
    public static Durability parse(String text) {
        if (text.equals("Fsync")) {
            return new Fsync();
        }
        if (text.matches("Periodic:[0-9]{1,6}")) {
            return new Periodic(Long.parseLong(text.substring("Periodic:".length())));
        }
        throw new IllegalArgumentException("durability " + text + " is invalid: must be Fsync or Periodic:MILLIS");
    }
}
