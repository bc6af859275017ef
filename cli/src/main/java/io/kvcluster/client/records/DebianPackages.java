package io.kvcluster.client.records;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.ByteString;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A Debian package index: stanzas of {@code Field: value} lines with a blank line between them. The key is
 * {@code Package/Version/Architecture}, which is unique in an index; the value is the stanza, byte for byte.
 */
final class DebianPackages implements RecordSource {
    private static final Pattern FIELD = Pattern.compile("[!-9;-~]+:.*", Pattern.DOTALL);

    private static final int MAX_STANZA_BYTES = 4 << 20;
    private static final byte[] BEGIN = "Package: ".getBytes(US_ASCII);

    private final Lines lines;
    private long line;

    DebianPackages(InputStream in) {
        this.lines = new Lines(in);
    }

    /** Returns whether the input starts like a package index, without consuming it. */
    static boolean matches(BufferedInputStream in) throws IOException {
        return InputBytes.startsWith(in, BEGIN);
    }

    @Override
    public Optional<Entry> next() throws IOException {
        Stanza stanza = new Stanza();
        for (Optional<byte[]> line = lines.next(); line.isPresent(); line = lines.next()) {
            String text = new String(line.get(), ISO_8859_1);
            if (!text.isBlank()) {
                stanza.add(text, line.get());
            } else if (!stanza.isEmpty()) {
                break;
            }
        }
        line = stanza.firstLine;
        return stanza.isEmpty() ? Optional.empty() : Optional.of(stanza.entry());
    }

    @Override
    public long line() {
        return line;
    }

    @Override
    public String form() {
        return "a Debian package index";
    }

    @Override
    public void close() throws IOException {
        lines.close();
    }

    private final class Stanza {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream(1024);
        private String name = "";
        private String version = "";
        private String architecture = "";
        private long firstLine;

        boolean isEmpty() {
            return bytes.size() == 0;
        }

        void add(String text, byte[] line) throws IOException {
            if (isEmpty()) {
                firstLine = lines.number();
            }
            boolean continues = text.startsWith(" ") || text.startsWith("\t");
            if (continues ? isEmpty() : !FIELD.matcher(text).matches()) {
                throw new LineException(
                        lines.number(),
                        " ",
                        "is not a \"Field: value\" line of a Debian package index: "
                                + text.substring(0, Math.min(60, text.length())));
            }
            if (bytes.size() + line.length > MAX_STANZA_BYTES) {
                throw new LineException(firstLine, "the stanza is longer than " + MAX_STANZA_BYTES + " bytes");
            }
            bytes.writeBytes(line);
            bytes.write('\n');
            name = valueOf("Package", text, name);
            version = valueOf("Version", text, version);
            architecture = valueOf("Architecture", text, architecture);
        }

        Entry entry() throws IOException {
            if (name.isEmpty() || version.isEmpty() || architecture.isEmpty()) {
                throw new IOException("the stanza at line " + firstLine
                        + " lacks Package, Version or Architecture, which a Debian package index requires");
            }
            return new Entry(
                    ByteString.copyFrom(name + "/" + version + "/" + architecture, ISO_8859_1),
                    ByteString.copyFrom(bytes.toByteArray()));
        }

        private static String valueOf(String field, String text, String otherwise) {
            return text.startsWith(field + ":")
                    ? text.substring(field.length() + 1).strip()
                    : otherwise;
        }
    }
}
