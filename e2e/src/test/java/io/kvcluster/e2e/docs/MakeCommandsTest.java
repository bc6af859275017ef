package io.kvcluster.e2e.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The make commands in the Markdown files name only targets, suites and test classes that exist. */
final class MakeCommandsTest {
    private static final Path ROOT = Path.of("..");
    private static final String CODE_BLOCK = "(?s)^ *```sh\n(.*?)```";
    /** Captures the arguments of a command that starts a code span or a line, possibly after environment variables. */
    private static final String COMMAND = "(?:\\w+=\\S+ )*make ([^`#&|;\n]+)";

    private final List<Path> files = new LinkChecker(ROOT).files();
    private final String makefile = Files.readString(ROOT.resolve("Makefile"));
    private final List<String> targets = matches("^([a-z0-9-]+):", makefile);
    private final List<String> kubernetesSuites = matches("^K8S_(\\w+) =", makefile);
    private final List<String> benchSuites = words(
            "all " + String.join(" ", matches("^\\w+_suites=\"(.*)\"", Files.readString(ROOT.resolve("bench/run")))));

    MakeCommandsTest() throws IOException {}

    @Test
    void documentedCommandsExist() throws IOException {
        List<String> problems = new ArrayList<>();
        for (Path file : files) {
            if (file.toString().endsWith(".md") && !file.endsWith("CHANGELOG.md")) {
                unknownWords(Files.readString(file)).forEach(word -> problems.add(file + ": " + word));
            }
        }
        assertThat(problems).as("unknown arguments of make").isEmpty();
    }

    @Test
    void findsUnknownTargetsSuitesAndTests() {
        assertThat(unknownWords("""
                        Run `make fmt nothing`, `WARM=1 make bench SUITE=chaos BENCH="1 2"` or `make e2e-k8s SUITE=chaos`, and
                        make sure that it passes.
                        ```sh
                        make e2e TEST=LostDiskE2E#method # a comment
                        make e2e TEST=LostDiskE2E,AbsentE2E
                        ```
                        """)).containsExactly("nothing", "SUITE=chaos", "TEST=LostDiskE2E,AbsentE2E");
    }

    @Test
    void everyBenchmarkSuiteIsDescribed() throws IOException {
        assertThat(matches("^\\| `(\\w+)` \\|", Files.readString(ROOT.resolve("bench/README.md"))))
                .isEqualTo(benchSuites.subList(1, benchSuites.size()));
    }

    private List<String> unknownWords(String markdown) {
        List<String> commands = new ArrayList<>(matches("`" + COMMAND, markdown));
        matches(CODE_BLOCK, markdown).forEach(block -> commands.addAll(matches("^ *" + COMMAND, block)));
        return commands.stream()
                .map(command -> words(command.replaceAll("\"[^\"]*\"|'[^']*'|-C \\S+", "")))
                .flatMap(words -> words.stream().filter(word -> !isKnown(word, words.contains("bench"))))
                .toList();
    }

    private boolean isKnown(String word, boolean isBench) {
        String value = word.substring(word.indexOf('=') + 1);
        if (word.matches("SUITE=[a-z-]+")) {
            return (isBench ? benchSuites : kubernetesSuites).contains(value);
        }
        if (word.matches("TEST=.*(Test|IT|E2E)")) {
            return matches("(\\w+)", value).stream()
                    .allMatch(name -> files.stream().anyMatch(file -> file.endsWith(name + ".java")));
        }
        return !word.matches("[a-z][a-z0-9-]*") || targets.contains(word);
    }

    private static List<String> words(String text) {
        return matches("(\\S+)", text);
    }

    private static List<String> matches(String pattern, String text) {
        return Pattern.compile(pattern, Pattern.MULTILINE)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
