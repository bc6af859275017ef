package io.kvcluster.kubeapi.resource;

/**
 * How a write is to be done.
 *
 * @param dryRun check everything, store nothing
 * @param manager name of the field manager
 * @param force take over fields that other managers own (server-side apply only)
 * @param unknownFields treatment of fields that are not in the schema
 * @param reviewed whether webhooks are called
 */
public record WriteOptions(
        boolean dryRun, String manager, boolean force, UnknownFields unknownFields, boolean reviewed) {
    /** The values of the {@code fieldValidation} parameter. */
    public enum UnknownFields {
        IGNORE,
        WARN,
        STRICT
    }

    public WriteOptions(boolean dryRun, String manager, boolean force, UnknownFields unknownFields) {
        this(dryRun, manager, force, unknownFields, true);
    }

    /** For objects that the server needs to start: a webhook that is away must not prevent that. */
    public WriteOptions pastWebhooks() {
        return new WriteOptions(dryRun, manager, force, unknownFields, false);
    }

    /** The options of a component of this process. */
    public static WriteOptions by(String manager) {
        return new WriteOptions(false, manager, false, UnknownFields.IGNORE);
    }
}
