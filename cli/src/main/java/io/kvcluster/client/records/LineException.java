package io.kvcluster.client.records;

import java.io.IOException;

/** Invalid input. The message starts with the line number, so that a command can put the file name before it. */
public final class LineException extends IOException {
    private static final long serialVersionUID = 1;

    private final String detail;

    LineException(long line, String detail) {
        this(line, ": ", detail);
    }

    /** @param separator the text between the line number and the detail */
    LineException(long line, String separator, String detail) {
        super("line " + line + separator + detail);
        this.detail = detail;
    }

    /** Returns the message without the line number. */
    String detail() {
        return detail;
    }
}
