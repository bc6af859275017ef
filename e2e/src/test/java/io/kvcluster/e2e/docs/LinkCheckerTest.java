package io.kvcluster.e2e.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LinkCheckerTest {
    @TempDir
    private Path root;

    @BeforeEach
    void writeGuide() throws IOException {
        write("docs/guide.md", """
                # Guide
                ## The `kv put` command: R + W
                ## Steps
                ## Steps
                <a id="custom"></a>
                ```sh
                # comment
                ```
                """);
    }

    @Test
    void acceptsValidLinks() throws IOException {
        write("docs/two words.md", "[up](../README.md#top) [root](/docs/guide.md)");
        write("README.md", """
                # Top
                [self](#top) [directory](docs) [title](docs/guide.md "Guide") [external](https://example.com/a.md#b)
                [`code`](docs/guide.md#the-kv-put-command-r--w) [repeated](docs/guide.md#steps-1)
                [html](docs/guide.md#custom) [encoded](docs/two%20words.md) [brackets](<docs/two words.md>)
                """);
        assertThat(new LinkChecker(root).brokenLinks()).isEmpty();
    }

    @Test
    void reportsMissingFilesAndAnchors() throws IOException {
        write("README.md", """
                [file](missing.md) [anchor](docs/guide.md#steps-2)
                [self](#nowhere) [comment in code](docs/guide.md#comment)
                [![image](missing.svg)](outer.md)
                [label]: defined.md
                <img src="missing.png"> [wrapped
                text](wrapped.md) [outside](..)
                """);
        assertThat(new LinkChecker(root).brokenLinks())
                .containsExactlyInAnyOrder(
                        "README.md:1: missing.md: no such file",
                        "README.md:1: docs/guide.md#steps-2: no such anchor",
                        "README.md:2: #nowhere: no such anchor",
                        "README.md:2: docs/guide.md#comment: no such anchor",
                        "README.md:3: missing.svg: no such file",
                        "README.md:3: outer.md: no such file",
                        "README.md:4: defined.md: no such file",
                        "README.md:5: missing.png: no such file",
                        "README.md:6: wrapped.md: no such file",
                        "README.md:6: ..: no such file");
    }

    @Test
    void skipsCodeAndBuildOutput() throws IOException {
        write("module/target/copy.md", "[a](missing.md)");
        write(".hidden/notes.md", "[a](missing.md)");
        write("README.md", """
                `[a](missing.md)`
                ````markdown
                ```
                [a](missing.md)
                ````
                [a](after.md)
                """);
        assertThat(new LinkChecker(root).brokenLinks()).containsExactly("README.md:6: after.md: no such file");
    }

    @Test
    void reportsMissingPagesNamedInSources() throws IOException {
        write("app/src/main/Main.java", "// See docs/guide.md.\n// See docs/old.md.");
        write("app/src/test/MainTest.java", "// docs/fixture.md");
        write("bin/script", "# docs/guide.md#steps docs/guide.md#gone https://example.com/docs/other.md");
        assertThat(new LinkChecker(root).brokenPagePaths())
                .containsExactly(
                        "app/src/main/Main.java:2: docs/old.md: no such file",
                        "bin/script:1: docs/guide.md#gone: no such anchor");
    }

    private void write(String name, String text) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }
}
