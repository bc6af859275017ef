package io.kvcluster.e2e.docs;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The anchors and link targets of a Markdown file. The parser covers {@code #} headings, inline links, images, link
 * definitions and HTML attributes, and skips fenced code blocks and code spans.
 */
record MarkdownDocument(Set<String> anchors, List<Link> links) {
    private static final Pattern FENCE = Pattern.compile("[\\s>]*(`{3,}(?=[^`]*$)|~{3,})(.*)");
    private static final Pattern HEADING = Pattern.compile(" {0,3}#{1,6}\\s+(.*?)(?:\\s+#+)?\\s*");
    private static final Pattern CODE_SPAN = Pattern.compile("(?<!`)(`+)(?!`).*?(?<!`)\\1(?!`)");
    private static final Pattern HTML_ANCHOR = Pattern.compile("<\\w[^>]*\\s(?:id|name)=\"([^\"]+)\"");
    private static final List<Pattern> LINKS = List.of(
            Pattern.compile("]\\(\\s*<([^>]+)>"),
            Pattern.compile("]\\(\\s*(?!<)((?:[^\\s()]|\\([^\\s()]*\\))+)(?:\\s+\"[^\"]*\")?\\s*\\)"),
            Pattern.compile("^ {0,3}\\[[^^\\]][^\\]]*]:\\s*<?([^\\s>]+)"),
            Pattern.compile("<\\w[^>]*\\s(?:href|src)=\"([^\"]+)\""));

    /** @param line line number, starting at 1 */
    record Link(int line, String target) {}

    static MarkdownDocument parse(List<String> lines) {
        Set<String> anchors = new HashSet<>();
        List<Link> links = new ArrayList<>();
        String openFence = "";
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            Matcher fence = FENCE.matcher(line);
            if (!openFence.isEmpty()) {
                if (fence.matches()
                        && fence.group(1).startsWith(openFence)
                        && fence.group(2).isBlank()) {
                    openFence = "";
                }
            } else if (fence.matches()) {
                openFence = fence.group(1);
            } else {
                addHeading(line, anchors);
                String prose = CODE_SPAN.matcher(line).replaceAll("code");
                HTML_ANCHOR.matcher(prose).results().forEach(match -> anchors.add(match.group(1)));
                int number = i + 1;
                LINKS.stream()
                        .flatMap(pattern -> pattern.matcher(prose).results())
                        .forEach(match -> links.add(new Link(number, match.group(1))));
            }
        }
        return new MarkdownDocument(anchors, links);
    }

    /** Repeated headings get the suffixes -1, -2 and so on. */
    private static void addHeading(String line, Set<String> anchors) {
        Matcher heading = HEADING.matcher(line);
        if (heading.matches()) {
            String base = anchor(heading.group(1));
            String unique = base;
            for (int n = 1; !anchors.add(unique); n++) {
                unique = base + "-" + n;
            }
        }
    }

    /** Returns the anchor that GitHub derives from a heading. */
    static String anchor(String heading) {
        return heading.replaceAll("]\\([^)]*\\)", "")
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^\\p{L}\\p{N}_ -]", "")
                .replace(' ', '-');
    }
}
