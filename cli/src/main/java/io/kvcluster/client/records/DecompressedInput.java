package io.kvcluster.client.records;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/** Decompresses gzip input, which is detected by its magic number and not by the file name. */
final class DecompressedInput extends FilterInputStream {
    private static final int PEEK_BYTES = 8;
    private static final int MAX_LAYERS = 3;

    private final String name;

    private DecompressedInput(InputStream gzip, String name) {
        super(gzip);
        this.name = name;
    }

    /** @throws IOException for other compression formats; the message names a command that decompresses them */
    static BufferedInputStream of(InputStream in, String name) throws IOException {
        BufferedInputStream plain = new BufferedInputStream(in, 1 << 16);
        for (int layer = 0; peekHex(plain).startsWith("1f8b"); layer++) {
            if (layer == MAX_LAYERS) {
                throw new IOException(name + " is gzip-compressed more than " + MAX_LAYERS + " times");
            }
            plain = new BufferedInputStream(new DecompressedInput(new GZIPInputStream(plain, 1 << 16), name), 1 << 16);
        }
        rejectUnsupported(peekHex(plain), name);
        return plain;
    }

    private static void rejectUnsupported(String begin, String name) throws IOException {
        rejectIfMatches(begin, "04224d18", name, "lz4 -dc");
        rejectIfMatches(begin, "fd377a585a00", name, "xz -dc");
        rejectIfMatches(begin, "28b52ffd", name, "zstd -dc");
        rejectIfMatches(begin, "425a68", name, "bzip2 -dc");
        if (begin.startsWith("504b0304")) {
            throw new IOException(name + " is a ZIP archive or a spreadsheet. Extract an archive with: unzip -p " + name
                    + " | kv import -   Save a spreadsheet as CSV with the columns key and value");
        }
        if (begin.startsWith("5245444953")) {
            throw new IOException(
                    name
                            + " is a Redis snapshot (RDB), which is not supported. Export from the server instead: redis-dump -u HOST:PORT | kv import -");
        }
    }

    private static void rejectIfMatches(String begin, String magic, String name, String command) throws IOException {
        if (begin.startsWith(magic)) {
            throw new IOException(name + " uses an unsupported compression format. Decompress it with: " + command + " "
                    + name + " | kv import -");
        }
    }

    private static String peekHex(BufferedInputStream in) throws IOException {
        in.mark(PEEK_BYTES);
        String hex = HexFormat.of().formatHex(in.readNBytes(PEEK_BYTES));
        in.reset();
        return hex;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        try {
            return in.read(bytes, offset, length);
        } catch (EOFException | ZipException e) {
            throw new IOException(name + " is truncated or corrupt: its gzip data is invalid. Copy the file again", e);
        }
    }
}
