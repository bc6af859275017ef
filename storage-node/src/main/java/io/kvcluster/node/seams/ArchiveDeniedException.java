package io.kvcluster.node.seams;

import java.io.IOException;

/** An archive refused a request, because the credentials are missing or wrong or lack a permission. */
public final class ArchiveDeniedException extends IOException {
    private static final long serialVersionUID = 1;

    /** @param message names the cause and the remedy */
    public ArchiveDeniedException(String message) {
        super(message);
    }

    /** @param message names the cause and the remedy */
    public ArchiveDeniedException(String message, Throwable cause) {
        super(message, cause);
    }
}
