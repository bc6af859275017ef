package io.kvcluster.e2e.earlier;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.kvcluster.e2e.cluster.NodeClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * The data directories and the archive that three nodes of an earlier build left, and what they contain. {@link Freezer}
 * writes one for each release. <b>Must</b>: a committed one is never written again.
 *
 * @param values the sorted values of each key; empty if it is deleted or expired
 * @param archived the same for the archive; empty if the build had no backups
 * @param redis the reply to each Redis command, both in the cluster and in the archive
 * @param hasClaim whether {@link #TRANSFER} has run with the idempotency key {@link #CLAIM}
 */
record FrozenCluster(
        Map<String, List<String>> values,
        Map<String, List<String>> archived,
        Map<String, String> redis,
        boolean hasClaim) {
    static final String ARCHIVE = "archive";
    static final String CLAIM = "frozen-transfer";
    static final String TRANSFER = """
            {"operations":[{"type":"INCREMENT","key":"from","by":-1},{"type":"INCREMENT","key":"to"}]}""";

    private static final String CONTENTS = "contents.json";
    private static final ObjectMapper JSON = new ObjectMapper();

    static FrozenCluster unpack(String commit, Path folder) throws IOException {
        try (ZipInputStream zip =
                new ZipInputStream(FrozenCluster.class.getResourceAsStream("/earlier/" + commit + ".zip"))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = folder.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
        return JSON.readValue(folder.resolve(CONTENTS).toFile(), FrozenCluster.class);
    }

    /** Packs these contents together with the files in the subdirectories of the folder. */
    void pack(Path folder, Path target) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(target));
                Stream<Path> files = Files.walk(folder)) {
            zip.putNextEntry(new ZipEntry(CONTENTS));
            zip.write(JSON.writeValueAsBytes(this));
            for (Path file : files.filter(each ->
                            Files.isRegularFile(each) && !each.getParent().equals(folder))
                    .sorted()
                    .toList()) {
                zip.putNextEntry(new ZipEntry(folder.relativize(file).toString()));
                Files.copy(file, zip);
            }
        }
    }

    /** Reads the keys of the map, in its format. */
    static Map<String, List<String>> read(NodeClient node, Map<String, List<String>> keys, String level) {
        Map<String, List<String>> found = new TreeMap<>();
        for (String key : keys.keySet()) {
            NodeClient.Response response = node.get(key, "consistency=" + level);
            List<String> siblings = response.json().path("siblings").findValuesAsText("value");
            found.put(
                    key,
                    switch (response.status()) {
                        case 200, 300 ->
                            siblings.isEmpty()
                                    ? List.of(response.value())
                                    : siblings.stream().sorted().toList();
                        case 404 -> List.of();
                        default -> List.of(response.toString());
                    });
        }
        return found;
    }
}
