package io.kvcluster.node.seams;

import java.io.IOException;

/** Thrown when there is not enough space to create or extend a file. */
public final class DiskFullException extends IOException {
    private static final long serialVersionUID = 1;

    public DiskFullException(String message) {
        super(message);
    }
}
