package io.kvcluster.kubeapi.resource;

/**
 * Options of a write request.
 *
 * @param dryRun whether to validate without storing
 * @param manager name of the field manager
 * @param force whether to take ownership of conflicting fields (server-side apply only)
 * @param unknownFields handling of fields that are not in the schema
 * @param callWebhooks whether admission webhooks are called
 */
public record WriteOptions(
        boolean dryRun, String manager, boolean force, UnknownFields unknownFields, boolean callWebhooks) {
    /** The values of the {@code fieldValidation} parameter. */
    public enum UnknownFields {
        IGNORE,
        WARN,
        STRICT
    }

    public WriteOptions(boolean dryRun, String manager, boolean force, UnknownFields unknownFields) {
        this(dryRun, manager, force, unknownFields, true);
    }

    /** Returns a copy that bypasses webhooks, so that an unreachable webhook cannot block bootstrap. */
    public WriteOptions withoutWebhooks() {
        return new WriteOptions(dryRun, manager, force, unknownFields, false);
    }

    /** Returns the default options for an in-process component with this field manager name. */
    public static WriteOptions forManager(String manager) {
        return new WriteOptions(false, manager, false, UnknownFields.IGNORE);
    }
}
