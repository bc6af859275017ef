package io.kvcluster.kubeapi.kind;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.error.FieldError;
import io.kvcluster.kubeapi.store.Transaction;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** The treatment of objects of one kind beyond their schema. Called on the store's thread; keeps no state. */
public interface KindStrategy {
    /** For a kind whose schema says it all. */
    KindStrategy NONE = new KindStrategy() {};

    /** Fills in the fields that the server decides; {@code old} is null for a new object. Changes the object. */
    default void prepare(ObjectNode object, @Nullable ObjectNode old, Transaction tx) {}

    /** Checks across fields, and of changes; {@code old} is null for a new object. */
    default List<FieldError> validate(ObjectNode object, @Nullable ObjectNode old) {
        return List.of();
    }

    /** How long a deleted object stays so that its processes can end. */
    default long gracePeriodSeconds(ObjectNode object, OptionalLong requested) {
        return 0;
    }

    /** Whether something besides its finalizers keeps a deleted object. */
    default boolean isHeld(ObjectNode object) {
        return false;
    }
}
