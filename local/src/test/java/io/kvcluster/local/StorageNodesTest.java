package io.kvcluster.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StorageNodesTest {
    @Test
    void jvmFlagsMatchImageEntrypoint() throws IOException {
        String entryPoint = Files.readString(Path.of("..", "docker", "node-entrypoint.sh"));
        List<String> image = List.of(entryPoint.split("[\\s\"]+"));
        assertThat(image).containsAll(StorageNodes.FLAGS);
        Pattern fixed = Pattern.compile("^(?:memory|network|compiler)=\"(.*)\"$", Pattern.MULTILINE);
        assertThat(fixed.matcher(entryPoint)
                        .results()
                        .flatMap(each -> Stream.of(each.group(1).split(" "))))
                .hasSizeGreaterThan(6)
                .isSubsetOf(StorageNodes.FLAGS);
    }
}
