package io.kvcluster.e2e.docs;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds a Markdown page from blocks. */
final class Markdown {
    private final StringBuilder page = new StringBuilder();

    /** Starts a generated page with a note that names its source. */
    Markdown(String title, String source) {
        heading(1, title);
        paragraph("<!-- Generated from " + source + " by \"make docs\". Do not edit. -->");
    }

    void heading(int level, String title) {
        paragraph("#".repeat(level) + " " + title);
    }

    /** Appends a block of Markdown, unless it is blank. */
    void paragraph(String markdown) {
        if (!markdown.isBlank()) {
            page.append(page.isEmpty() ? "" : "\n").append(markdown.strip()).append('\n');
        }
    }

    void codeBlock(String language, String text) {
        paragraph("```" + language + "\n" + text.stripTrailing() + "\n```");
    }

    void list(Stream<String> items) {
        paragraph(items.map(item -> "- " + item).collect(Collectors.joining("\n")));
    }

    /** Appends a table, unless it has no rows. */
    void table(List<String> header, List<List<String>> rows) {
        if (!rows.isEmpty()) {
            paragraph(row(header) + "|---".repeat(header.size()) + "|\n"
                    + rows.stream().map(Markdown::row).collect(Collectors.joining()));
        }
    }

    private static String row(List<String> cells) {
        return cells.stream()
                .map(cell -> cell.strip().replaceAll("\\s+", " ").replace("|", "\\|"))
                .collect(Collectors.joining(" | ", "| ", " |\n"));
    }

    static String code(String text) {
        return "`" + text + "`";
    }

    /** Links to a heading on the same page. */
    static String link(String text, String heading) {
        return "[" + text + "](#" + MarkdownDocument.anchor(heading) + ")";
    }

    /** Escapes the characters of plain text that Markdown would interpret. Code spans are kept. */
    static String escape(String text) {
        String[] parts = text.split("`", -1);
        Arrays.setAll(parts, i -> i % 2 == 1 ? parts[i] : parts[i].replaceAll("[\\\\*\\[$]|<(?![= ])", "\\\\$0"));
        return String.join("`", parts);
    }

    @Override
    public String toString() {
        return page.toString();
    }
}
