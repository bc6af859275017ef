package io.kvcluster.node.rpc.http;

import io.helidon.common.buffers.BufferData;
import io.helidon.common.buffers.DataReader;
import io.kvcluster.node.rpc.RpcLimits;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Rewrites the input of an HTTP/1 connection into the subset that Helidon supports. It handles HTTP/1.0 request lines,
 * absolute-form targets (RFC 9112, 3.2.2), and chunk extensions and trailers (7.1). Large chunks are split, so that
 * none is fully buffered before admission control counts its bytes. Confined to the connection's thread.
 */
final class HttpReader extends DataReader {
    private static final int SLICE_BYTES = 64 * 1024;
    /** Maximum length of a chunk-size line with its extensions, and of all trailers combined. */
    private static final int LINE_BYTES = 16 * 1024;

    private static final String HTTP_1_0 = " HTTP/1.0";
    private static final String HTTP_1_1 = " HTTP/1.1";
    private static final Pattern ABSOLUTE =
            Pattern.compile("(?<method>\\S+) https?://[^/?# ]+(?<target>\\S*) HTTP/1\\.1", Pattern.CASE_INSENSITIVE);

    private boolean http10;
    private int chunkLeft;
    private boolean inChunk;
    private boolean afterSlice;
    private boolean afterLastChunk;

    @SuppressWarnings("removal") // subclassing DataReader is deprecated; the Helidon version is pinned
    HttpReader(Supplier<byte[]> input) {
        super(input);
    }

    /** Returns true if the last request line was HTTP/1.0. */
    boolean isHttp10() {
        return http10;
    }

    /** Helidon calls this to read request lines and some header values. */
    @Override
    public byte[] readBytes(int length) {
        byte[] bytes = super.readBytes(length);
        if (endsWith(bytes, HTTP_1_0)) {
            http10 = true;
            return toOriginForm(
                    new String(bytes, 0, length - HTTP_1_0.length(), StandardCharsets.ISO_8859_1) + HTTP_1_1);
        }
        if (endsWith(bytes, HTTP_1_1)) {
            http10 = false;
            return startsWithSlash(bytes) ? bytes : toOriginForm(new String(bytes, StandardCharsets.ISO_8859_1));
        }
        return bytes;
    }

    private static boolean endsWith(byte[] bytes, String end) {
        int from = bytes.length - end.length();
        for (int i = 0; i < end.length(); i++) {
            if (from < 0 || bytes[from + i] != end.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    private static boolean startsWithSlash(byte[] line) {
        for (int i = 0; i + 1 < line.length; i++) {
            if (line[i] == ' ') {
                return line[i + 1] == '/';
            }
        }
        return false;
    }

    private static byte[] toOriginForm(String line) {
        Matcher absolute = ABSOLUTE.matcher(line);
        String normal = line;
        if (absolute.matches()) {
            String target = absolute.group("target");
            normal = absolute.group("method") + " " + (target.startsWith("/") ? target : "/" + target) + HTTP_1_1;
        }
        return normal.getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Helidon calls this to read each chunk-size line and the empty line after the last chunk. */
    @Override
    public String readLine() {
        if (afterLastChunk) {
            afterLastChunk = false;
            int bytes = 0;
            for (String trailer = line(); !trailer.isEmpty(); trailer = line()) {
                bytes += trailer.length();
                if (bytes > LINE_BYTES) {
                    return trailer;
                }
            }
            return "";
        }
        if (chunkLeft > 0) {
            return slice();
        }
        String size = line().split(";", 2)[0].strip();
        if (!size.matches("[0-9a-fA-F]{1,7}")) {
            return size;
        }
        chunkLeft = Integer.parseInt(size, 16);
        afterLastChunk = chunkLeft == 0;
        if (chunkLeft > RpcLimits.BODY_BYTES) {
            // Helidon rejects the oversized chunk before reading it.
            return size;
        }
        return slice();
    }

    private String line() {
        int length = findNewLine(LINE_BYTES);
        if (length == LINE_BYTES) {
            throw new IncorrectNewLineException("No new line within " + LINE_BYTES + " bytes");
        }
        String line = readAsciiString(length);
        super.skip(2);
        return line;
    }

    private String slice() {
        int now = Math.min(chunkLeft, SLICE_BYTES);
        chunkLeft -= now;
        inChunk = now > 0;
        return Integer.toHexString(now).toLowerCase(Locale.ROOT);
    }

    @Override
    public BufferData readBuffer(int length) {
        BufferData data = super.readBuffer(length);
        afterSlice = inChunk;
        inChunk = false;
        return data;
    }

    /** Helidon skips the CRLF after each chunk. A split chunk has one only after its last slice. */
    @Override
    public void skip(int bytes) {
        if (afterSlice) {
            afterSlice = false;
            if (chunkLeft > 0) {
                return;
            }
            if (!startsWithNewLine()) {
                throw new IncorrectNewLineException("No new line after a chunk");
            }
        }
        super.skip(bytes);
    }
}
