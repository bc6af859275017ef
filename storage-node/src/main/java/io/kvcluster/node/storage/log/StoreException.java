package io.kvcluster.node.storage.log;

/** Thrown when a data directory cannot be used. The message is written for the cluster's administrator. */
public final class StoreException extends Exception {
    private static final long serialVersionUID = 1;

    /** The cause, which determines how the caller reacts. */
    public enum Kind {
        /** Another process holds the directory's lock. */
        LOCKED,
        /** A newer release wrote the data. */
        NEWER_FORMAT,
        /** A file that cannot be rebuilt is missing or corrupt, or the configuration does not match the data. */
        DAMAGED,
        /** The disk failed three times within an hour. The store must be replaced. */
        FAILED,
        /** The disk returned an error or is full. */
        IO
    }

    private final Kind kind;

    public StoreException(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    public StoreException(Kind kind, String message, Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }

    public static StoreException newerFormat(String name, int found, int known) {
        return new StoreException(
                Kind.NEWER_FORMAT,
                name + " has format version " + found + ", this software reads versions up to " + known
                        + ": run a version at least as new as the one that wrote it");
    }
}
