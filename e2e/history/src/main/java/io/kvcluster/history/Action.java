package io.kvcluster.history;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What a client asked of one key. */
public sealed interface Action {
    record Get() implements Action {}

    /**
     * A value must be put at most once per key; a retried put is one operation from its first try to its last.
     *
     * @param over what it replaces, or nothing happens (compare-and-set); null when it does not ask
     */
    record Put(String value, @Nullable String over) implements Action {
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

    /** Compare-and-set. */
    static Action replace(String over, String value) {
        return new Put(value, over);
    }

    static Action delete() {
        return new Delete();
    }
}
