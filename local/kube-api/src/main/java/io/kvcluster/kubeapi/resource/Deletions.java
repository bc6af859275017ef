package io.kvcluster.kubeapi.resource;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.error.ApiError;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.KindStrategy;
import io.kvcluster.kubeapi.kind.ResourceKind;
import io.kvcluster.kubeapi.store.ObjectKey;
import io.kvcluster.kubeapi.store.Transaction;
import java.time.Clock;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** Deletes an object immediately, or sets its deletion timestamp if finalizers or a grace period delay the removal. */
final class Deletions {
    private final Clock clock;

    Deletions(Clock clock) {
        this.clock = clock;
    }

    WriteResult delete(Transaction tx, ResourceKind kind, String namespace, String name, DeleteOptions options) {
        ObjectNode old = Writes.getOrThrow(tx, kind, namespace, name);
        checkPreconditions(kind, old, options);
        KindStrategy strategy = kind.behaviour().strategy();
        ObjectNode next = old.deepCopy();
        addPropagation(next, options.propagation());
        long grace = strategy.gracePeriodSeconds(old, options.graceSeconds());
        ObjectNode metadata = Json.metadata(next);
        boolean already = metadata.has("deletionTimestamp");
        if (!already || grace < metadata.path("deletionGracePeriodSeconds").asLong(0)) {
            metadata.put(
                    "deletionTimestamp",
                    clock.instant()
                            .plusSeconds(grace)
                            .truncatedTo(ChronoUnit.SECONDS)
                            .toString());
            metadata.put("deletionGracePeriodSeconds", grace);
            if (metadata.has("generation")) {
                metadata.put("generation", metadata.path("generation").asLong() + 1);
            }
        }
        strategy.prepare(next, old, tx);
        next = Json.normalised(next);
        ObjectKey key = Writes.key(kind, namespace, name);
        if (isRemovable(next, kind)) {
            if (!options.dryRun()) {
                tx.delete(key);
            }
            return WriteResult.removed(next);
        }
        boolean store = !options.dryRun() && !next.equals(old);
        return WriteResult.updated(store ? tx.put(key, next) : next, List.of());
    }

    /** Returns whether the object is marked for deletion and nothing blocks its removal. */
    static boolean isRemovable(ObjectNode object, ResourceKind kind) {
        JsonNode metadata = object.path("metadata");
        return metadata.has("deletionTimestamp")
                && metadata.path("finalizers").isEmpty()
                && metadata.path("deletionGracePeriodSeconds").asLong(0) == 0
                && !kind.behaviour().strategy().isDeletionBlocked(object);
    }

    static void checkPreconditions(ResourceKind kind, ObjectNode old, DeleteOptions options) {
        String name = Json.text(old, "metadata", "name");
        // In this message, kube-apiserver uses the kind for custom resources and the resource name for built-in kinds.
        ApiError.Subject about =
                kind.custom() ? new ApiError.Subject(kind.group(), kind.kind(), kind.kind(), name) : kind.subject(name);
        String uid = Json.text(old, "metadata", "uid");
        if (!options.uid().isEmpty() && !options.uid().equals(uid)) {
            throw ApiError.conflict(
                    about,
                    "the UID in the precondition (" + options.uid() + ") does not match the UID in record (" + uid
                            + "). The object might have been deleted and then recreated");
        }
        String version = Json.text(old, "metadata", "resourceVersion");
        if (!options.resourceVersion().isEmpty() && !options.resourceVersion().equals(version)) {
            throw ApiError.conflict(
                    about,
                    "the ResourceVersion in the precondition (" + options.resourceVersion()
                            + ") does not match the ResourceVersion in record (" + version
                            + "). The object might have been modified");
        }
    }

    private static void addPropagation(ObjectNode object, DeleteOptions.Propagation propagation) {
        String finalizer = switch (propagation) {
            case BACKGROUND -> "";
            case FOREGROUND -> "foregroundDeletion";
            case ORPHAN -> "orphan";
        };
        if (finalizer.isEmpty() || Json.metadata(object).has("deletionTimestamp")) {
            return;
        }
        ArrayNode finalizers = Json.childArray(Json.metadata(object), "finalizers");
        for (JsonNode present : finalizers) {
            if (present.asText().equals(finalizer)) {
                return;
            }
        }
        finalizers.add(finalizer);
    }
}
