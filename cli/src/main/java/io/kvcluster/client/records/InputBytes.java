package io.kvcluster.client.records;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/** Inspects the first bytes of an input file, which may be a pipe and have any name. */
final class InputBytes {
    private static final int BUFFER_BYTES = 1 << 16;

    private InputBytes() {}

    /** Decompresses the input if it is gzip. */
    static BufferedInputStream decompressed(InputStream in, String name) throws IOException {
        BufferedInputStream buffered = new BufferedInputStream(in, BUFFER_BYTES);
        if (!startsWith(buffered, new byte[] {0x1f, (byte) 0x8b})) {
            return buffered;
        }
        return new BufferedInputStream(new GZIPInputStream(buffered, BUFFER_BYTES) {
            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                try {
                    return super.read(bytes, offset, length);
                } catch (EOFException | ZipException e) {
                    throw new IOException(
                            name + " is truncated or corrupt: its gzip data is invalid. Copy the file again", e);
                }
            }
        });
    }

    static boolean startsWith(BufferedInputStream in, byte[] prefix) throws IOException {
        return Arrays.equals(peek(in, prefix.length), prefix);
    }

    /** Returns the next bytes without consuming them. */
    static byte[] peek(BufferedInputStream in, int count) throws IOException {
        in.mark(count);
        byte[] next = in.readNBytes(count);
        in.reset();
        return next;
    }
}
