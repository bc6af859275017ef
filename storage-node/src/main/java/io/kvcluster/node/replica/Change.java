package io.kvcluster.node.replica;

import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordMeta;
import org.jspecify.annotations.Nullable;

/**
 * A modification of one key: decides which record to append, given the current one. It is called a second time if it
 * needs the current values.
 */
interface Change {
    /**
     * @param meta the current metadata; null if the key is absent
     * @param full the current record; null if it is not loaded or the key is absent
     */
    Decision decide(@Nullable RecordMeta meta, @Nullable KeyRecord full);

    sealed interface Decision {
        record Append(KeyRecord record, byte[] encoded) implements Decision {}

        /** The current record already includes the change. */
        enum Covered implements Decision {
            COVERED
        }

        /** The decision needs the current values. */
        enum NeedsValues implements Decision {
            NEEDS_VALUES
        }

        record Refuse(Refusal why) implements Decision {}

        /** Decide again once a timestamp above {@code floor} is reserved. */
        record AwaitTimestamp(long floor) implements Decision {}
    }
}
