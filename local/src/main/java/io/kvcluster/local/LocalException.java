package io.kvcluster.local;

import java.io.IOException;
import java.net.BindException;

/** A local cluster operation failed. The message is shown to the user and should include the fix. */
public final class LocalException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public LocalException(String message) {
        super(message);
    }

    public LocalException(String message, Throwable cause) {
        super(message, cause);
    }

    /** @param option the command-line option that selects the port */
    static LocalException cannotListen(String purpose, int port, String option, IOException cause) {
        if (!(cause instanceof BindException)) {
            return new LocalException(
                    "cannot listen on port " + port + " (" + purpose + "): " + cause.getMessage(), cause);
        }
        return new LocalException(
                "port " + port + " on localhost (for " + purpose + ") is already in use. Stop the program that uses it,"
                        + " or choose another port with " + option + " PORT (0 selects a free port).",
                cause);
    }
}
