package io.kvcluster.e2e.docs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URLDecoder;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds broken relative links in a source tree. External URLs are not checked. */
final class LinkChecker {
    private static final Pattern EXTERNAL = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*:|//");
    private static final Pattern QUOTED_PAGE = Pattern.compile("(?<![\\w/.-])docs/[\\w/.-]+\\.md(?:#[\\w-]+)?");

    private final Path root;
    private final List<Path> files = new ArrayList<>();
    private final Map<Path, MarkdownDocument> documents = new HashMap<>();

    /** Lists the files below {@code root}, except for build output and hidden directories. */
    LinkChecker(Path root) throws IOException {
        this.root = root.toRealPath();
        Files.walkFileTree(this.root, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                return isSkipped(directory) ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (attributes.isRegularFile()) {
                    files.add(file);
                }
                return FileVisitResult.CONTINUE;
            }
        });
        files.sort(null);
    }

    List<Path> files() {
        return List.copyOf(files);
    }

    private boolean isSkipped(Path directory) {
        if (directory.equals(root)) {
            return false;
        }
        String name = directory.getFileName().toString();
        return name.equals("target") || name.startsWith(".");
    }

    /** Returns one message for each link in a Markdown file whose file or anchor does not exist. */
    List<String> brokenLinks() throws IOException {
        List<String> problems = new ArrayList<>();
        for (Path file : files) {
            if (isMarkdown(file)) {
                for (MarkdownDocument.Link link : document(file).links()) {
                    if (!EXTERNAL.matcher(link.target()).lookingAt()) {
                        problem(file, file.getParent(), link.target())
                                .ifPresent(problem -> problems.add(location(file, link.line()) + problem));
                    }
                }
            }
        }
        return problems;
    }

    /**
     * Returns one message for each path of a manual page that does not resolve from the root. Checks every file other
     * than Markdown and test sources, which includes main sources, scripts, examples and the Helm chart.
     */
    List<String> brokenPagePaths() throws IOException {
        List<String> problems = new ArrayList<>();
        for (Path file : files) {
            if (isMarkdown(file) || root.relativize(file).toString().contains("src/test/")) {
                continue;
            }
            List<String> lines = lines(file);
            for (int i = 0; i < lines.size(); i++) {
                Matcher path = QUOTED_PAGE.matcher(lines.get(i));
                while (lines.get(i).contains("docs/") && path.find()) {
                    String location = location(file, i + 1);
                    problem(file, root, path.group()).ifPresent(problem -> problems.add(location + problem));
                }
            }
        }
        return problems;
    }

    private Optional<String> problem(Path source, Path base, String target) throws IOException {
        String[] parts = target.split("#", 2);
        String path = decode(parts[0].replaceFirst("\\?.*", ""));
        Path file = path.isEmpty()
                ? source
                : (path.startsWith("/") ? root.resolve(path.substring(1)) : base.resolve(path)).normalize();
        if (!file.startsWith(root) || !Files.exists(file)) {
            return Optional.of(target + ": no such file");
        }
        boolean hasAnchor = parts.length == 2 && !parts[1].isEmpty();
        if (hasAnchor && isMarkdown(file) && !document(file).anchors().contains(decode(parts[1]))) {
            return Optional.of(target + ": no such anchor");
        }
        return Optional.empty();
    }

    private MarkdownDocument document(Path file) throws IOException {
        if (!documents.containsKey(file)) {
            documents.put(file, MarkdownDocument.parse(lines(file)));
        }
        return documents.get(file);
    }

    private String location(Path file, int line) {
        return root.relativize(file) + ":" + line + ": ";
    }

    /** Replaces malformed input, so that binary files cause no error. */
    private static List<String> lines(Path file) throws IOException {
        return new String(Files.readAllBytes(file), UTF_8).lines().toList();
    }

    private static String decode(String text) {
        return URLDecoder.decode(text.replace("+", "%2B").replaceAll("%(?!\\p{XDigit}{2})", "%25"), UTF_8);
    }

    private static boolean isMarkdown(Path file) {
        return file.toString().endsWith(".md");
    }
}
