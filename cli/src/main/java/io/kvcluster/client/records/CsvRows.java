package io.kvcluster.client.records;

import java.io.Closeable;
import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.List;

/** Parses RFC 4180 rows with a configurable separator. */
final class CsvRows implements Closeable {
    /**
     * The maximum cell length. It exceeds the largest base64 value, and keeps an unclosed quote from exhausting memory.
     */
    private static final int MAX_CELL_LENGTH = 4 << 20;

    /** Four times the columns of a spreadsheet. */
    private static final int MAX_CELLS = 1 << 16;

    private static final int MAX_ROW_LENGTH = 4 * MAX_CELL_LENGTH;
    private static final int END = -1;

    private final Reader in;
    private boolean skipsSpaces;
    private int next;
    private long line = 1;

    CsvRows(Reader in) throws IOException {
        this.in = in;
        this.next = in.read();
    }

    boolean hasNext() {
        return next != END;
    }

    /** Returns the line on which the next row starts, counting from 1. */
    long line() {
        return line;
    }

    /** Skips spaces after separators in all following rows. */
    void skipSpacesAfterSeparators() {
        skipsSpaces = true;
    }

    /** Reads the next line without parsing it. */
    String rawLine() throws IOException {
        StringBuilder text = new StringBuilder();
        while (next != END && next != '\n' && next != '\r') {
            add(text, take());
        }
        endLine();
        return text.toString();
    }

    /** @throws IOException if a cell is incorrectly quoted, or a cell or the row is too long */
    List<String> row(char separator) throws IOException {
        List<String> cells = new ArrayList<>();
        long begin = line;
        int length = 0;
        do {
            while (skipsSpaces && next == ' ' && !cells.isEmpty()) {
                take();
            }
            cells.add(next == '"' ? quoted(separator) : unquoted(separator));
            length += cells.getLast().length();
            if (cells.size() > MAX_CELLS || length > MAX_ROW_LENGTH) {
                throw new IOException("line " + begin + ": the row has more than "
                        + (length > MAX_ROW_LENGTH ? MAX_ROW_LENGTH + " characters" : MAX_CELLS + " cells"));
            }
        } while (next == separator && take() == separator);
        endLine();
        return cells;
    }

    private String unquoted(char separator) throws IOException {
        StringBuilder text = new StringBuilder();
        while (next != END && next != '\n' && next != '\r' && next != separator) {
            if (next == '"' && text.toString().isBlank()) {
                throw new IOException("line " + line
                        + ": whitespace precedes the opening quote of a cell. Remove it, or quote the whole cell");
            }
            add(text, take());
        }
        return text.toString();
    }

    private String quoted(char separator) throws IOException {
        long begin = line;
        StringBuilder text = new StringBuilder();
        take();
        while (next != '"' || consumeQuote()) {
            if (next == END) {
                throw new IOException("line " + begin + ": a quote begins here and is never closed");
            }
            if (next == '\n') {
                line++;
            }
            add(text, take());
        }
        if (next != separator && next != END && next != '\n' && next != '\r') {
            throw new IOException("line " + line + ": the closing quote of a cell is followed by '" + (char) next
                    + "'. Write a quote inside a cell as two quotes");
        }
        return text.toString();
    }

    /** Consumes a quote and returns whether another follows, which makes it an escaped quote. */
    private boolean consumeQuote() throws IOException {
        take();
        return next == '"';
    }

    private void add(StringBuilder text, int character) throws IOException {
        if (text.length() == MAX_CELL_LENGTH) {
            throw new IOException("line " + line + ": a cell is longer than " + MAX_CELL_LENGTH + " characters");
        }
        text.append((char) character);
    }

    private int take() throws IOException {
        int taken = next;
        next = in.read();
        return taken;
    }

    private void endLine() throws IOException {
        if (next == '\r') {
            take();
            line += next == '\n' ? 0 : 1;
        }
        if (next == '\n') {
            take();
            line++;
        }
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
