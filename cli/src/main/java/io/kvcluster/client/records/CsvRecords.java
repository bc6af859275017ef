package io.kvcluster.client.records;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads a table whose header has the columns {@code key} and {@code value}. The separator is detected from the header.
 * Lines above the header, such as spreadsheet titles, are skipped.
 */
final class CsvRecords implements RecordSource {
    private static final char[] SEPARATORS = {',', ';', '\t', '|'};
    private static final int MAX_HEADER_LINE = 20;
    private static final int MAX_NAME_LENGTH = 256;
    /** Column names are case-insensitive. */
    private static final Map<String, String> NAMES = Stream.of(
                    "key", "value", "ttl", "keyEncoding", "encoding", "expiresAt", "valueType")
            .collect(Collectors.toMap(name -> name.toLowerCase(Locale.ROOT), name -> name));

    private final CsvRows rows;
    private final ReadOptions options;
    private char separator;
    private List<String> header = List.of();
    private long headerLine;
    private final List<String> linesAboveHeader = new ArrayList<>();
    private long repeatedHeaders;
    private long firstRepeatedHeader;
    private long line;

    /** @throws IOException if no header is found */
    CsvRecords(InputText text, String name, ReadOptions options) throws IOException {
        this.rows = new CsvRows(text);
        this.options = options;
        String first = "";
        while (header.isEmpty() && rows.hasNext() && rows.line() <= MAX_HEADER_LINE) {
            headerLine = rows.line();
            String candidate = rows.rawLine();
            first = first.isBlank() ? candidate : first;
            findHeader(candidate);
            if (header.isEmpty()) {
                linesAboveHeader.add(candidate);
            }
        }
        if (header.isEmpty() && !first.isBlank()) {
            String shown = first.length() > 60 ? first.substring(0, 60) + "…" : first;
            throw new IOException(name + " begins with \"" + shown
                    + "\": it is neither JSON nor CSV with the columns key and value. To add a header: (echo key,value; cat "
                    + name + ") | kv import -   For other formats, see kv import --help");
        }
    }

    private void findHeader(String text) throws IOException {
        for (char candidate : SEPARATORS) {
            List<String> names = names(text, candidate);
            if (names.contains("key") && names.contains("value")) {
                separator = candidate;
                header = names;
                if (text.contains(candidate + " ") && !text.matches(".*" + Pattern.quote("" + candidate) + "[^ ].*")) {
                    // The header has a space after each separator, as in "key, value".
                    rows.skipSpacesAfterSeparators();
                }
            }
        }
    }

    private static List<String> names(String text, char separator) throws IOException {
        try (CsvRows one = new CsvRows(new StringReader(text))) {
            return one.row(separator).stream()
                    .map(String::strip)
                    .map(name -> NAMES.getOrDefault(name.toLowerCase(Locale.ROOT), name))
                    .toList();
        } catch (IOException notAHeader) {
            return List.of();
        }
    }

    @Override
    public Optional<Entry> next() throws IOException {
        while (rows.hasNext()) {
            line = rows.line();
            List<String> cells = rows.row(separator);
            if (!cells.stream().allMatch(String::isBlank) && !skipsAsHeader(cells)) {
                return Optional.of(entry(cells));
            }
        }
        return Optional.empty();
    }

    /** Tables that were concatenated repeat the header, often after a byte order mark. */
    private boolean skipsAsHeader(List<String> cells) throws IOException {
        List<String> names = cells.stream()
                .map(cell -> cell.length() > MAX_NAME_LENGTH
                        ? ""
                        : cell.replace("\uFEFF", "").replace("\"", "").strip())
                .map(name -> NAMES.getOrDefault(name.toLowerCase(Locale.ROOT), name))
                .toList();
        if (!names.contains("key") || !names.contains("value")) {
            return false;
        }
        if (!names.equals(header)) {
            throw new IOException("line " + line + ": this header differs from the one in line " + headerLine
                    + ". Import the tables one by one");
        }
        firstRepeatedHeader = repeatedHeaders++ == 0 ? line : firstRepeatedHeader;
        return true;
    }

    @Override
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        long skipped = linesAboveHeader.stream()
                .filter(text -> !text.startsWith("sep="))
                .filter(text -> text.indexOf(separator) > 0)
                .count();
        if (skipped > 0) {
            warnings.add(skipped + " line(s) above the header in line " + headerLine
                    + " look like records and are skipped. To import them, move the header to line 1");
        }
        if (repeatedHeaders > 0) {
            warnings.add(repeatedHeaders + " line(s) repeat the header and are skipped, starting with line "
                    + firstRepeatedHeader);
        }
        return warnings;
    }

    private Entry entry(List<String> cells) throws IOException {
        RecordFields members = new RecordFields(line);
        for (int i = 0; i < cells.size(); i++) {
            String name = i < header.size() ? header.get(i) : "";
            if (name.isEmpty() && !cells.get(i).isEmpty()) {
                throw members.error(
                        RecordFields.abbreviate(new RecordFields.Field(RecordFields.Kind.TEXT, cells.get(i)))
                                + " is in column " + (i + 1)
                                + ", which has no name in the header (line " + headerLine
                                + "). Quote values that contain the separator");
            }
            boolean present =
                    name.equals("key") || name.equals("value") || !cells.get(i).isEmpty();
            if (present && !name.isEmpty()) {
                members.put(name, new RecordFields.Field(RecordFields.Kind.TEXT, cells.get(i)));
            }
        }
        members.drop(options.ignored());
        Entry entry = RecordSchema.PLAIN.entry(members, options);
        members.rejectUnknownFields(true);
        return entry;
    }

    @Override
    public long line() {
        return line;
    }

    @Override
    public String form() {
        String by = separator == '\t' ? "tabs" : "\"" + separator + "\"";
        return "a table with columns " + String.join(", ", header) + " separated by " + by
                + (headerLine > 1 ? ", header in line " + headerLine : "");
    }

    @Override
    public void close() throws IOException {
        rows.close();
    }
}
