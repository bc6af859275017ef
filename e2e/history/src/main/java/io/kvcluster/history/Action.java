package io.kvcluster.history;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A client's request on one key. */
public sealed interface Action {
    record Get() implements Action {}

    /**
     * A write of a value that is unique for its key. A retried put is one operation, from the first attempt to the
     * last.
     *
     * @param expected the expected current value of a compare-and-set, or null for an unconditional put
     */
    record Put(String value, @Nullable String expected) implements Action {
        public Put {
            Objects.requireNonNull(value, "value");
        }
    }

    record Delete() implements Action {}

    static Action get() {
        return new Get();
    }

    static Action put(String value) {
        return new Put(value, null);
    }

    /** Returns a compare-and-set. */
    static Action compareAndSet(String expected, String value) {
        return new Put(value, expected);
    }

    static Action delete() {
        return new Delete();
    }
}
