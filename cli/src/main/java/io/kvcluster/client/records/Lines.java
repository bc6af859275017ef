package io.kvcluster.client.records;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/** Reads lines as raw bytes without the line feed, so that records do not depend on a charset. Not thread-safe. */
final class Lines implements Closeable {
    /** The maximum line length. A value is at most 1 MiB, or a third more in base64. */
    private static final int MAX_LINE_BYTES = 4 << 20;

    private final InputStream in;
    private long number;

    Lines(InputStream in) {
        this.in = new BufferedInputStream(in, 1 << 16);
    }

    /** Returns the number of the last line read, counting from 1. */
    long number() {
        return number;
    }

    Optional<byte[]> next() throws IOException {
        int read = in.read();
        if (read < 0) {
            return Optional.empty();
        }
        number++;
        ByteArrayOutputStream line = new ByteArrayOutputStream(256);
        for (; read >= 0 && read != '\n'; read = in.read()) {
            if (line.size() == MAX_LINE_BYTES) {
                throw new LineException(number, " ", "is longer than " + MAX_LINE_BYTES + " bytes");
            }
            line.write(read);
        }
        return Optional.of(line.toByteArray());
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
