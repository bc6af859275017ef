package io.kvcluster.client.cli;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** A file or standard input that tracks its read position. One thread reads; any thread may query the progress. */
final class Input extends FilterInputStream {
    private final long size;
    private volatile long position;

    private Input(InputStream in, long size) {
        super(in);
        this.size = size;
    }

    static Input open(String file) throws IOException {
        if (file.equals("-")) {
            return new Input(System.in, -1);
        }
        Path path = Path.of(file);
        if (Files.isDirectory(path)) {
            throw new IOException(file + " is a directory, but must be a file");
        }
        return new Input(Files.newInputStream(path), Files.size(path));
    }

    /** Returns the fraction read so far (0 to 1), or a negative number if the size is unknown. */
    double fraction() {
        return size <= 0 ? -1 : (double) position / size;
    }

    @Override
    public int read() throws IOException {
        int read = super.read();
        advance(read < 0 ? 0 : 1);
        return read;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        int read = super.read(bytes, offset, length);
        advance(Math.max(0, read));
        return read;
    }

    private void advance(long bytes) {
        position = position + bytes;
    }
}
