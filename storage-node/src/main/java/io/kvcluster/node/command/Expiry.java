package io.kvcluster.node.command;

/**
 * The expiry setting of a write.
 *
 * @param ttlMillis time to live, measured from the write; 0 for no expiry
 * @param atMillis the exact expiry in Unix milliseconds, which overrides {@code ttlMillis}; 0 for none
 */
public record Expiry(long ttlMillis, long atMillis) {
    public static final Expiry NEVER = new Expiry(0, 0);

    /**
     * Returns the expiry time of a value written now, or 0 for no expiry. A time in the past expires the value
     * immediately.
     */
    public long expiresAtMillis(long nowMillis) {
        if (atMillis != 0) {
            return Math.max(atMillis, nowMillis + 1);
        }
        return ttlMillis == 0 ? 0 : nowMillis + ttlMillis;
    }
}
