package io.kvcluster.e2e.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Pages for users name versions instead of commits. Only those in {@code docs/development} may name a commit. */
final class CommitNamesTest {
    /**
     * Matches an abbreviated or a full hash by its form, because a shallow clone cannot look it up. Store IDs and other
     * hexadecimal values have 16 or 32 digits, or are part of a UUID.
     */
    private static final Pattern COMMIT = Pattern.compile(
            "\\b(?<!\\p{XDigit}{4}-\\p{XDigit}{4}-)(?=\\d*[a-f])(?=[a-f]*\\d)([0-9a-f]{7,12}|[0-9a-f]{40})\\b(?!-\\p{XDigit}{4}-)");

    @Test
    void userPagesNameNoCommit() throws IOException {
        Path root = Path.of("..").toRealPath();
        List<Path> pages = new LinkChecker(root)
                .files().stream()
                        .filter(file -> file.toString().endsWith(".md"))
                        .filter(file -> !file.startsWith(root.resolve("docs/development")))
                        .toList();
        List<String> problems = new ArrayList<>();
        for (Path page : pages) {
            commits(Files.readString(page)).forEach(commit -> problems.add(root.relativize(page) + ": " + commit));
        }

        assertThat(pages).contains(root.resolve("README.md"));
        assertThat(problems).as("commits that a version must replace").isEmpty();
    }

    @Test
    void distinguishesCommitsFromOtherValues() {
        assertThat(commits("""
                        Commit `cf8dbb8`, 1.0.0+04ed6363, ../kvcluster-fe2e5f74 and 0123456789abcdef0123456789abcdef01234567.
                        1500000 defaced keys, store 4ec52fdd082ff7d3 and UID 123e4567-e89b-12d3-a456-42661417400a.
                        """))
                .containsExactly("cf8dbb8", "04ed6363", "fe2e5f74", "0123456789abcdef0123456789abcdef01234567");
    }

    private static List<String> commits(String text) {
        return COMMIT.matcher(text).results().map(MatchResult::group).toList();
    }
}
