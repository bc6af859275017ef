package io.kvcluster.kubeapi.kind;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.error.FieldError;
import io.kvcluster.kubeapi.store.Transaction;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Kind-specific behaviour that the schema cannot express. Implementations are stateless and run on the store thread.
 */
public interface KindStrategy {
    /** Strategy for kinds that need only their schema. */
    KindStrategy NONE = new KindStrategy() {};

    /** Sets server-assigned fields in place. {@code old} is null on create. */
    default void prepare(ObjectNode object, @Nullable ObjectNode old, Transaction tx) {}

    /** Validates cross-field constraints and updates. {@code old} is null on create. */
    default List<FieldError> validate(ObjectNode object, @Nullable ObjectNode old) {
        return List.of();
    }

    /** Returns how long a deleted object is kept so that its processes can exit. */
    default long gracePeriodSeconds(ObjectNode object, OptionalLong requested) {
        return 0;
    }

    /** Returns whether anything other than {@code metadata.finalizers} blocks the removal of a deleted object. */
    default boolean isDeletionBlocked(ObjectNode object) {
        return false;
    }
}
