package io.kvcluster.client.cli;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Standard output that remembers a failed write. {@link System#out} and {@link java.io.PrintWriter} discard such errors. */
final class StandardOutput extends OutputStream {
    private final OutputStream out = new FileOutputStream(FileDescriptor.out);
    private volatile @Nullable IOException failure;

    @Override
    public void write(int single) throws IOException {
        write(new byte[] {(byte) single}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        try {
            out.write(bytes, offset, length);
        } catch (IOException e) {
            IOException named = new IOException("cannot write to standard output: " + e.getMessage(), e);
            failure = named;
            throw named;
        }
    }

    Optional<IOException> failure() {
        return Optional.ofNullable(failure);
    }
}
