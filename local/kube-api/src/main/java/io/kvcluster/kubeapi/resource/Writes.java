package io.kvcluster.kubeapi.resource;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.apply.Ownership;
import io.kvcluster.kubeapi.builtin.BuiltInKinds;
import io.kvcluster.kubeapi.error.ApiError;
import io.kvcluster.kubeapi.error.FieldError;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.ResourceKind;
import io.kvcluster.kubeapi.patch.JsonPatches;
import io.kvcluster.kubeapi.patch.MergePatch;
import io.kvcluster.kubeapi.patch.StrategicMergePatch;
import io.kvcluster.kubeapi.store.ObjectKey;
import io.kvcluster.kubeapi.store.Transaction;
import io.kvcluster.kubeapi.webhook.AdmissionRequest;
import java.time.Clock;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** Creates and updates objects within one transaction. */
final class Writes {
    private static final List<String> SERVER_MANAGED_METADATA = List.of(
            "uid",
            "creationTimestamp",
            "deletionTimestamp",
            "deletionGracePeriodSeconds",
            "generation",
            "resourceVersion",
            "generateName");
    private final Clock clock;
    private final NameGenerator names;

    Writes(Clock clock, NameGenerator names) {
        this.clock = clock;
        this.names = names;
    }

    static ObjectKey key(ResourceKind kind, String namespace, String name) {
        return new ObjectKey(kind.resource(), kind.namespaced() ? namespace : "", name);
    }

    static ObjectNode getOrThrow(Transaction tx, ResourceKind kind, String namespace, String name) {
        return tx.get(key(kind, namespace, name)).orElseThrow(() -> ApiError.notFound(kind.subject(name)));
    }

    static String timestamp(Clock clock) {
        return clock.instant().truncatedTo(ChronoUnit.SECONDS).toString();
    }

    WriteResult create(Transaction tx, ResourceKind kind, String namespace, ObjectNode object, WriteOptions options) {
        MetadataValidation.checkTarget(object, kind, namespace);
        if (!Json.text(object, "metadata", "resourceVersion").isEmpty()) {
            throw ApiError.badRequest("resourceVersion should not be set on objects to be created");
        }
        List<String> warnings = ObjectAdmission.decode(object, kind, options);
        Json.metadata(object).remove("managedFields");
        prepareNew(object, kind);
        return insert(tx, kind, object, Json.object(), options, warnings);
    }

    private void prepareNew(ObjectNode object, ResourceKind kind) {
        ObjectNode metadata = Json.metadata(object);
        metadata.remove(SERVER_MANAGED_METADATA.subList(0, SERVER_MANAGED_METADATA.size() - 1));
        if (Json.text(metadata, "name").isEmpty()
                && !Json.text(metadata, "generateName").isEmpty()) {
            metadata.put("name", Json.text(metadata, "generateName") + names.suffix());
        }
        metadata.put("uid", names.uid());
        metadata.put("creationTimestamp", timestamp(clock));
        if (kind.behaviour().countsGenerations()) {
            metadata.put("generation", 1);
        }
        if (kind.hasStatus()) {
            object.remove("status");
        }
    }

    /** Stores a prepared new object. {@code owned} carries the managed fields of a server-side apply, or is empty. */
    private WriteResult insert(
            Transaction tx,
            ResourceKind kind,
            ObjectNode object,
            ObjectNode owned,
            WriteOptions options,
            List<String> warnings) {
        String namespace = Json.text(object, "metadata", "namespace");
        String name = Json.text(object, "metadata", "name");
        if (kind.namespaced()) {
            checkNamespace(tx, kind, namespace, name);
        }
        ObjectAdmission.admit(object, null, kind, tx);
        if (kind.namespaced()) {
            Quotas.check(tx, kind, namespace, name);
        }
        ObjectKey key = key(kind, namespace, name);
        if (tx.get(key).isPresent()) {
            throw ApiError.alreadyExists(kind.subject(name));
        }
        if (owned.isEmpty()) {
            ownership(kind, "", options).recordUpdate(Json.object(), object);
        } else {
            Json.metadata(object).set("managedFields", Json.at(owned, "metadata", "managedFields"));
        }
        return WriteResult.created(options.dryRun() ? object : tx.put(key, object), warnings);
    }

    private static void checkNamespace(Transaction tx, ResourceKind kind, String namespace, String name) {
        ObjectNode found = tx.get(key(BuiltInKinds.NAMESPACE, "", namespace))
                .orElseThrow(() -> ApiError.notFound(BuiltInKinds.NAMESPACE.subject(namespace)));
        if (Json.text(found, "status", "phase").equals("Terminating")) {
            throw ApiError.terminating(kind.subject(name), namespace);
        }
    }

    WriteResult replace(
            Transaction tx,
            ResourceKind kind,
            String namespace,
            String name,
            String subresource,
            ObjectNode body,
            WriteOptions options) {
        ObjectNode old = getOrThrow(tx, kind, namespace, name);
        MetadataValidation.checkTarget(body, kind, namespace);
        String objectName = Json.text(body, "metadata", "name");
        if (!objectName.equals(name)) {
            throw ApiError.badRequest(
                    "the name of the object (" + objectName + ") does not match the name on the URL (" + name + ")");
        }
        List<String> warnings = ObjectAdmission.decode(body, kind, options);
        String version = Json.text(body, "metadata", "resourceVersion");
        if (version.isEmpty() && kind.custom()) {
            throw ApiError.invalid(
                    new ApiError.Subject(kind.group(), kind.plural(), kind.plural(), name),
                    List.of(FieldError.invalid("metadata.resourceVersion", "0", "must be specified for an update")));
        }
        checkVersion(kind, old, body);
        return change(tx, kind, old, body, subresource, false, options, warnings);
    }

    /** @throws ApiError 409 if the object's resource version or UID differs from the stored one */
    static void checkVersion(ResourceKind kind, ObjectNode old, ObjectNode next) {
        String name = Json.text(old, "metadata", "name");
        String uid = Json.text(next, "metadata", "uid");
        String storedUid = Json.text(old, "metadata", "uid");
        if (!uid.isEmpty() && !uid.equals(storedUid)) {
            throw ApiError.conflict(
                    kind.subject(name),
                    "StorageError: invalid object, Code: 4, Key: /registry/"
                            + (kind.group().isEmpty() ? "" : kind.group() + "/") + kind.plural() + "/"
                            + (kind.namespaced() ? Json.text(old, "metadata", "namespace") + "/" : "") + name
                            + ", ResourceVersion: 0, AdditionalErrorMsg: Precondition failed: UID in precondition: "
                            + uid + ", UID in object meta: " + storedUid);
        }
        String version = Json.text(next, "metadata", "resourceVersion");
        if (!version.isEmpty() && !version.equals(Json.text(old, "metadata", "resourceVersion"))) {
            throw ApiError.stale(kind.subject(name));
        }
    }

    WriteResult patch(
            Transaction tx,
            ResourceKind kind,
            String namespace,
            String name,
            String subresource,
            PatchType type,
            JsonNode patch,
            WriteOptions options) {
        if (type == PatchType.APPLY) {
            return apply(tx, kind, namespace, name, subresource, patch, options);
        }
        ObjectNode old = getOrThrow(tx, kind, namespace, name);
        boolean scale = subresource.equals("scale");
        ObjectNode base = scale ? Scaling.of(kind, old) : old;
        JsonNode patched = switch (type) {
            case JSON -> JsonPatches.apply(base, patch, kind.subject(name));
            case MERGE -> MergePatch.apply(base, patch);
            case STRATEGIC -> StrategicMergePatch.apply(base, object(patch), kind.schema());
            case APPLY -> throw new IllegalStateException("unreachable: apply patches are handled above");
        };
        if (scale) {
            return scale(tx, kind, old, object(patched), options);
        }
        ObjectNode next = object(patched);
        MetadataValidation.checkTarget(next, kind, namespace);
        List<String> warnings = ObjectAdmission.decodePatched(next, kind, options);
        checkVersion(kind, old, next);
        checkName(kind, name, next);
        return change(tx, kind, old, next, subresource, false, options, warnings);
    }

    private static void checkName(ResourceKind kind, String name, ObjectNode next) {
        String objectName = Json.text(next, "metadata", "name");
        if (!objectName.equals(name)) {
            throw ApiError.invalid(
                    kind.subject(name),
                    List.of(FieldError.invalid("metadata.name", "\"" + objectName + "\"", "field is immutable")));
        }
    }

    private static ObjectNode object(JsonNode value) {
        if (value instanceof ObjectNode object) {
            return object;
        }
        throw ApiError.badRequest("the patch, or its result, is not a JSON object");
    }

    WriteResult scale(Transaction tx, ResourceKind kind, ObjectNode old, ObjectNode scale, WriteOptions options) {
        ObjectNode next = old.deepCopy();
        Scaling.set(kind, next, scale);
        WriteResult written = change(tx, kind, old, next, "scale", false, options, List.of());
        return WriteResult.updated(Scaling.of(kind, written.object()), written.warnings());
    }

    private WriteResult apply(
            Transaction tx,
            ResourceKind kind,
            String namespace,
            String name,
            String subresource,
            JsonNode patch,
            WriteOptions options) {
        ObjectNode config = object(patch).deepCopy();
        if (options.manager().isEmpty()) {
            throw ApiError.invalid(
                    new ApiError.Subject("meta.k8s.io", "patchoptions", "PatchOptions", ""),
                    List.of(FieldError.required("fieldManager", "is required for apply patch")));
        }
        if (!Json.at(config, "metadata", "managedFields").isMissingNode()) {
            throw ApiError.badRequest("metadata.managedFields must be nil");
        }
        String configNamespace = Json.text(config, "metadata", "namespace");
        MetadataValidation.checkTarget(config, kind, namespace);
        Json.metadata(config).put("name", name);
        List<String> warnings = ObjectAdmission.decodeApplied(config, configNamespace, kind, options);
        ObjectNode old = tx.get(key(kind, namespace, name)).orElse(null);
        if (old == null && !subresource.isEmpty()) {
            throw ApiError.notFound(kind.subject(name));
        }
        Ownership ownership = ownership(kind, subresource, options);
        if (old == null) {
            if (!Json.text(config, "metadata", "uid").isEmpty()) {
                throw ApiError.conflict(
                        kind.subject(name),
                        "uid mismatch: the provided object specified uid " + Json.text(config, "metadata", "uid")
                                + ", and no existing object was found");
            }
            ObjectNode object = ownership.apply(Json.object(), config, options.force());
            ObjectNode owned = object.deepCopy();
            prepareNew(object, kind);
            return insert(tx, kind, object, owned, options, warnings);
        }
        checkVersion(kind, old, config);
        ObjectNode next = ownership.apply(old, config, options.force());
        return change(tx, kind, old, next, subresource, true, options, warnings);
    }

    /**
     * Stores an object that this class prepared and webhooks then mutated. No field manager owns the webhooks' changes.
     */
    WriteResult storeMutated(
            Transaction tx,
            AdmissionRequest proposal,
            ObjectNode changed,
            WriteOptions options,
            List<String> warnings) {
        ResourceKind kind = proposal.kind();
        ObjectNode object = changed.deepCopy();
        ObjectNode prepared = proposal.object();
        checkName(kind, Json.text(prepared, "metadata", "name"), object);
        MetadataValidation.checkTarget(object, kind, Json.text(prepared, "metadata", "namespace"));
        ObjectAdmission.decode(object, kind, WriteOptions.forManager(options.manager()));
        Json.metadata(object).set("managedFields", Json.at(prepared, "metadata", "managedFields"));
        ObjectNode old = proposal.old();
        return old == null
                ? insert(tx, kind, object, prepared, options, warnings)
                : change(tx, kind, old, object, proposal.subresource(), true, options, warnings);
    }

    /** Defaults, validates and stores an update. Only fields that belong to the given subresource are updated. */
    private WriteResult change(
            Transaction tx,
            ResourceKind kind,
            ObjectNode old,
            ObjectNode wanted,
            String subresource,
            boolean applied,
            WriteOptions options,
            List<String> warnings) {
        ObjectNode next = subresource.equals("status") ? withStatus(old, wanted) : withoutStatus(old, wanted, kind);
        keepMetadata(old, next);
        if (applied) {
            Json.metadata(next).set("managedFields", Json.at(wanted, "metadata", "managedFields"));
        }
        ObjectAdmission.admit(next, old, kind, tx);
        next = Json.normalised(next);
        if (kind.behaviour().countsGenerations() && !specOf(old, kind).equals(specOf(next, kind))) {
            Json.metadata(next)
                    .put("generation", Json.at(old, "metadata", "generation").asLong() + 1);
        }
        if (!applied) {
            ownership(kind, subresource, options).recordUpdate(old, next);
        }
        next = Json.normalised(next);
        if (next.equals(old)) {
            return WriteResult.updated(old, warnings);
        }
        if (options.dryRun()) {
            return WriteResult.updated(next, warnings);
        }
        ObjectKey key = key(kind, Json.text(old, "metadata", "namespace"), Json.text(old, "metadata", "name"));
        if (Deletions.isRemovable(next, kind)) {
            tx.delete(key);
            return WriteResult.updated(next, warnings);
        }
        return WriteResult.updated(tx.put(key, next), warnings);
    }

    private static ObjectNode withStatus(ObjectNode old, ObjectNode wanted) {
        ObjectNode next = old.deepCopy();
        JsonNode status = wanted.path("status");
        if (status.isMissingNode()) {
            next.remove("status");
        } else {
            next.set("status", status);
        }
        return next;
    }

    private static ObjectNode withoutStatus(ObjectNode old, ObjectNode wanted, ResourceKind kind) {
        ObjectNode next = wanted.deepCopy();
        if (kind.hasStatus()) {
            next.remove("status");
            if (old.has("status")) {
                next.set("status", old.get("status").deepCopy());
            }
        }
        return next;
    }

    private static void keepMetadata(ObjectNode old, ObjectNode next) {
        ObjectNode from = Json.metadata(old);
        ObjectNode to = Json.metadata(next);
        for (String field : SERVER_MANAGED_METADATA) {
            to.remove(field);
            if (from.has(field)) {
                to.set(field, from.get(field));
            }
        }
        to.remove("managedFields");
        if (from.has("managedFields")) {
            to.set("managedFields", from.get("managedFields"));
        }
    }

    /** Returns the part of the object whose changes increment the generation: everything except metadata and status. */
    private static ObjectNode specOf(ObjectNode object, ResourceKind kind) {
        ObjectNode rest = object.deepCopy();
        rest.remove("metadata");
        if (kind.hasStatus() || !kind.custom()) {
            rest.remove("status");
        }
        return rest;
    }

    private Ownership ownership(ResourceKind kind, String subresource, WriteOptions options) {
        String manager = options.manager().isEmpty() ? "unknown" : options.manager();
        return new Ownership(kind, manager, subresource, timestamp(clock));
    }
}
