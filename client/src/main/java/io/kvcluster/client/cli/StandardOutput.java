package io.kvcluster.client.cli;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Standard output that remembers a failed write. {@link System#out} and {@link java.io.PrintWriter} discard such errors. */
final class StandardOutput extends OutputStream {
    // File types in st_mode; see inode(7).
    private static final int S_IFMT = 0xf000;
    private static final int S_IFIFO = 0x1000;
    private static final int S_IFSOCK = 0xc000;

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

    /** Forgets a failed write to a pipe or socket. For an endless command, the reader's exit is the normal end. */
    void ignoreClosedPipe() {
        try {
            int type = (int) Files.getAttribute(Path.of("/dev/stdout"), "unix:mode") & S_IFMT;
            if (type == S_IFIFO || type == S_IFSOCK) {
                failure = null;
            }
        } catch (IOException | UnsupportedOperationException _) {
            // The type is unknown, so the failure is reported.
        }
    }

    Optional<IOException> failure() {
        return Optional.ofNullable(failure);
    }
}
