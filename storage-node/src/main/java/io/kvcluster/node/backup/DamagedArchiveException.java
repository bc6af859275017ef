package io.kvcluster.node.backup;

import java.io.IOException;

/** An object that a recovery point needs is missing or corrupt. Unlike other I/O errors, this does not pass. */
public final class DamagedArchiveException extends IOException {
    private static final long serialVersionUID = 1;

    private final String object;

    DamagedArchiveException(String object, String problem) {
        super("archive object " + object + " " + problem);
        this.object = object;
    }

    String object() {
        return object;
    }
}
