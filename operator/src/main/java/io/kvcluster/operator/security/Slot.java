package io.kvcluster.operator.security;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.util.Optional;

/**
 * An object that the operator maintains, as last read or written.
 *
 * @param metadata present if the object exists and the cluster owns it
 * @param content empty unless the object exists and is valid, and is owned or holds the token of a rule
 * @param obstacle why the object must not be written: it has another owner, or could not be read
 */
record Slot<T>(Optional<ObjectMeta> metadata, Optional<T> content, Optional<Obstacle> obstacle) {
    /** @param permanent false if a retry may succeed without an administrator's action */
    record Obstacle(String message, boolean permanent) {}

    static <T> Slot<T> missing() {
        return new Slot<>(Optional.empty(), Optional.empty(), Optional.empty());
    }

    static <T> Slot<T> blocked(String message, boolean permanent) {
        return new Slot<>(Optional.empty(), Optional.empty(), Optional.of(new Obstacle(message, permanent)));
    }

    /** Returns whether the content was read from an object of another owner. */
    boolean isForeign() {
        return content.isPresent() && metadata.isEmpty();
    }

    Slot<T> with(Obstacle added) {
        return new Slot<>(metadata, content, Optional.of(added));
    }

    boolean isWritable() {
        return obstacle.isEmpty();
    }

    /** Returns whether the object has other content, or was adopted and still lacks its owner reference. */
    boolean needsWrite(T desired) {
        return isWritable()
                && !(content.equals(Optional.of(desired))
                        && metadata.stream()
                                .flatMap(present -> present.getOwnerReferences().stream())
                                .anyMatch(owner -> Boolean.TRUE.equals(owner.getController())));
    }
}
