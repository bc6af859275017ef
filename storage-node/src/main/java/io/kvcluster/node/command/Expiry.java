package io.kvcluster.node.command;

/**
 * When a written value expires.
 *
 * @param ttlMillis from the time of the write; 0 for never
 * @param atMillis the exact time since 1970, which overrides {@code ttlMillis}; 0 for none
 */
public record Expiry(long ttlMillis, long atMillis) {
    public static final Expiry NEVER = new Expiry(0, 0);

    /** The expiry time of a value that is written now, or 0 for never. A time in the past makes the value expire at once. */
    public long from(long nowMillis) {
        if (atMillis != 0) {
            return Math.max(atMillis, nowMillis + 1);
        }
        return ttlMillis == 0 ? 0 : nowMillis + ttlMillis;
    }
}
