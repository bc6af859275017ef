package io.kvcluster.client.records;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Decodes an input file. The charset is taken from a byte order mark, then from the caller, then from the pattern of
 * zero bytes (UTF-16 and UTF-32), and defaults to UTF-8. Invalid bytes are an error, because a replacement character
 * could merge two different keys.
 */
final class InputText extends Reader {
    private static final int PEEK_BYTES = 4;
    private static final char BYTE_ORDER_MARK = '\ufeff';

    private final InputStream in;
    private final CharsetDecoder decoder;
    private final ByteBuffer bytes = ByteBuffer.allocate(1 << 14).flip();
    private final CharBuffer chars = CharBuffer.allocate(1 << 14).flip();
    /** A ring buffer of recently read characters, for error messages. */
    private final char[] recent = new char[1 << 15];

    private long charsRead;
    private long line = 1;
    private boolean afterReturn;
    private boolean ended;

    private InputText(InputStream in, Charset charset) {
        this.in = in;
        this.decoder = charset.newDecoder()
                .onMalformedInput(CodingErrorAction.REPORT)
                .onUnmappableCharacter(CodingErrorAction.REPORT);
    }

    static InputText decode(BufferedInputStream in, Optional<Charset> requested) throws IOException {
        in.mark(PEEK_BYTES);
        byte[] begin = in.readNBytes(PEEK_BYTES);
        in.reset();
        InputText text =
                new InputText(in, charsetFromMark(begin).or(() -> requested).orElseGet(() -> guessCharset(begin)));
        while (text.fill() && text.chars.get(text.chars.position()) == BYTE_ORDER_MARK) {
            text.chars.get(); // Some programs write the byte order mark twice.
        }
        return text;
    }

    private static Optional<Charset> charsetFromMark(byte[] begin) {
        String hex = HexFormat.of().formatHex(begin);
        if (hex.startsWith("efbbbf")) {
            return Optional.of(StandardCharsets.UTF_8);
        } else if (hex.equals("fffe0000")) {
            return Optional.of(StandardCharsets.UTF_32LE);
        } else if (hex.equals("0000feff")) {
            return Optional.of(StandardCharsets.UTF_32BE);
        } else if (hex.startsWith("fffe")) {
            return Optional.of(StandardCharsets.UTF_16LE);
        }
        return hex.startsWith("feff") ? Optional.of(StandardCharsets.UTF_16BE) : Optional.empty();
    }

    /** Guesses the charset from zero bytes. Every supported format starts with two ASCII characters. */
    private static Charset guessCharset(byte[] begin) {
        StringBuilder zeros = new StringBuilder();
        for (byte one : begin) {
            zeros.append(one == 0 ? '0' : 'x');
        }
        return switch (zeros.toString()) {
            case "x0x0" -> StandardCharsets.UTF_16LE;
            case "0x0x" -> StandardCharsets.UTF_16BE;
            case "x000" -> StandardCharsets.UTF_32LE;
            case "000x" -> StandardCharsets.UTF_32BE;
            default -> StandardCharsets.UTF_8;
        };
    }

    /** Returns whether the first non-whitespace character opens an object or an array, without consuming it. */
    boolean beginsAsJson() throws IOException {
        int seen = 0;
        while (seen < chars.remaining() || decodeMore()) {
            char first = chars.get(chars.position() + seen++);
            if (!Character.isWhitespace(first)) {
                return first == '{' || first == '[';
            }
        }
        return true; // An empty file has no records in any format.
    }

    @Override
    public int read(char[] into, int offset, int length) throws IOException {
        if (!fill()) {
            return -1;
        }
        int count = Math.min(length, chars.remaining());
        for (int i = 0; i < count; i++) {
            into[offset + i] = nextChar();
        }
        return count;
    }

    @Override
    public int read() throws IOException {
        return fill() ? nextChar() : -1;
    }

    private char nextChar() {
        char next = chars.get();
        recent[(int) (charsRead++ % recent.length)] = next;
        return next;
    }

    /**
     * Returns up to 40 characters of the line, starting with the word at the offset. Empty if they are no longer
     * buffered.
     */
    String wordAt(long offset) {
        long at = offset;
        while (isKept(at - 1) && Character.isLetterOrDigit(kept(at - 1))) {
            at--;
        }
        StringBuilder text = new StringBuilder();
        for (; isKept(at) && kept(at) != '\n' && kept(at) != '\r' && text.length() < 40; at++) {
            text.append(kept(at));
        }
        return text.toString().strip();
    }

    private boolean isKept(long offset) {
        return offset >= 0 && offset < charsRead && charsRead - offset <= recent.length;
    }

    private char kept(long offset) {
        return recent[(int) (offset % recent.length)];
    }

    /** Returns whether a character is available, decoding more input if necessary. */
    private boolean fill() throws IOException {
        return chars.hasRemaining() || decodeMore();
    }

    /** Decodes more input into the buffer. Returns false at the end of the input or if the buffer is full. */
    private boolean decodeMore() throws IOException {
        int waiting = chars.remaining();
        while (chars.remaining() == waiting) {
            if (ended || waiting == chars.capacity()) {
                return false;
            }
            chars.compact();
            CoderResult result = decoder.decode(bytes, chars, false);
            chars.flip();
            countLines(waiting);
            if (chars.remaining() == waiting) {
                if (result.isError()) {
                    throw decodingError(result.length());
                }
                if (result.isOverflow()) {
                    return false;
                }
                readMore();
            }
        }
        return true;
    }

    private void readMore() throws IOException {
        bytes.compact();
        int read = in.read(bytes.array(), bytes.position(), bytes.remaining());
        if (read >= 0) {
            bytes.position(bytes.position() + read);
        }
        bytes.flip();
        if (read < 0) {
            ended = true;
            if (bytes.hasRemaining()) {
                throw new IOException(
                        "line " + line + ": the file ends in the middle of a character. It may be truncated");
            }
        }
    }

    private void countLines(int from) {
        for (int i = from; i < chars.limit(); i++) {
            char c = chars.get(i);
            if (c == '\r' || (c == '\n' && !afterReturn)) {
                line++;
            }
            afterReturn = c == '\r';
        }
    }

    private IOException decodingError(int length) {
        byte[] some = new byte[Math.min(length, bytes.remaining())];
        bytes.get(some);
        String hex = HexFormat.of().withUpperCase().formatHex(some);
        String name = decoder.charset().name();
        if (decoder.charset().equals(StandardCharsets.UTF_8)) {
            return new IOException("line " + line + ": byte " + hex
                    + " is not valid UTF-8. Specify the file's encoding, for example with --encoding windows-1252");
        }
        return new IOException("line " + line + ": " + hex + " is not a valid character in " + name
                + ". Specify the file's encoding with --encoding");
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
