package io.kvcluster.client;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Objects;

/**
 * The target and the options of a watch. Start with {@link #key} or {@link #prefix}. The constructor and the copy
 * methods throw {@link IllegalArgumentException} for a value that is out of range.
 *
 * @param target a key of 1 to 4,096 bytes, or a prefix of 0 to 4,096 bytes
 * @param isPrefix whether the target is a prefix
 * @param list whether to send all current values first, and again whenever the watch cannot continue without a gap
 * @param resume a token of an earlier watch on the same target, or empty
 * @param values whether events include values
 * @param timeout the time limit for opening the watch, including retries, from 1 ms to 1 hour
 */
public record WatchOptions(
        ByteString target, boolean isPrefix, boolean list, String resume, boolean values, Duration timeout) {
    private static final int MAX_KEY_BYTES = 4096;

    public WatchOptions {
        Objects.requireNonNull(resume, "resume");
        RequestOptions.checkTimeout(timeout);
        int min = isPrefix ? 0 : 1;
        if (target.size() < min || target.size() > MAX_KEY_BYTES) {
            throw new IllegalArgumentException((isPrefix ? "prefix" : "key") + " has " + target.size()
                    + " bytes, but must have " + min + " to " + MAX_KEY_BYTES);
        }
    }

    /** Watches one key, with values, without a list and with a timeout of 5 s. */
    public static WatchOptions key(ByteString key) {
        return new WatchOptions(key, false, false, "", true, RequestOptions.DEFAULT.timeout());
    }

    /** Like {@link #key}, but watches all keys that start with the prefix. An empty prefix matches every key. */
    public static WatchOptions prefix(ByteString prefix) {
        return new WatchOptions(prefix, true, false, "", true, RequestOptions.DEFAULT.timeout());
    }

    /**
     * Returns a copy that sends all current values first. With {@link #resuming}, they are sent only if the token is
     * too old. Such a watch never fails with {@link WatchException.HistoryGone}.
     */
    public WatchOptions withList() {
        return new WatchOptions(target, isPrefix, true, resume, values, timeout);
    }

    /** Returns a copy that continues after a {@link Watch#token token}. An empty token starts a new watch. */
    public WatchOptions resuming(String token) {
        return new WatchOptions(target, isPrefix, list, token, values, timeout);
    }

    /** Returns a copy whose events have empty values. */
    public WatchOptions withoutValues() {
        return new WatchOptions(target, isPrefix, list, resume, false, timeout);
    }

    /** Returns a copy with this time limit for opening the watch, from 1 ms to 1 hour. */
    public WatchOptions within(Duration newTimeout) {
        return new WatchOptions(target, isPrefix, list, resume, values, newTimeout);
    }
}
