package io.kvcluster.client.bulk;

import java.io.IOException;

/** No attempt of an export was known to be a cut. */
public final class KeysChangedException extends IOException {
    private static final long serialVersionUID = 1;

    KeysChangedException(String message) {
        super(message);
    }
}
