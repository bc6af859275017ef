package io.kvcluster.node.seams;

import java.io.IOException;

/** The archive is throttling, failing or unreachable, so the same request may succeed later. */
public final class ArchiveBusyException extends IOException {
    private static final long serialVersionUID = 1;

    private final boolean refused;

    /** @param refused no connection was possible, which a wrong endpoint also causes */
    public ArchiveBusyException(String message, boolean refused) {
        super(message);
        this.refused = refused;
    }

    public boolean isRefused() {
        return refused;
    }
}
