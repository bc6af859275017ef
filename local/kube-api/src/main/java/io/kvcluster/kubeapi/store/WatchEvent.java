package io.kvcluster.kubeapi.store;

import com.fasterxml.jackson.databind.node.ObjectNode;
import org.jspecify.annotations.Nullable;

/**
 * One committed write.
 *
 * @param object the object after the write; for a deletion, its last state with the deletion's resourceVersion
 * @param previous the object before the write, or null on create
 */
public record WatchEvent(
        long revision,
        Type type,
        ObjectKey key,
        ObjectNode object,
        @Nullable ObjectNode previous) {
    /** The event types of the watch protocol. */
    public enum Type {
        ADDED,
        MODIFIED,
        DELETED
    }
}
