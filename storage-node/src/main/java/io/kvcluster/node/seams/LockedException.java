package io.kvcluster.node.seams;

import java.io.IOException;

/** Thrown when the data directory is already locked, by this process or another. */
public final class LockedException extends IOException {
    private static final long serialVersionUID = 1;

    public LockedException(String message) {
        super(message);
    }
}
