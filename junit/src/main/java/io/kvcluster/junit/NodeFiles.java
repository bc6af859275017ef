package io.kvcluster.junit;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/** A temporary directory with the node's JARs, which are resources of this library, and its data. */
record NodeFiles(Path directory) {
    private static final String PROGRAM = "storage-node.jar";

    static NodeFiles create() throws IOException {
        return new NodeFiles(Files.createTempDirectory("kvcluster-test-"));
    }

    /** Returns the JAR that starts the node. */
    Path unpack() throws IOException {
        Files.createDirectories(directory.resolve("lib"));
        Path program = copy(PROGRAM);
        try (JarFile jar = new JarFile(program.toFile())) {
            for (String library : jar.getManifest()
                    .getMainAttributes()
                    .getValue(Attributes.Name.CLASS_PATH)
                    .split(" ", -1)) {
                copy(library);
            }
        }
        return program;
    }

    private Path copy(String name) throws IOException {
        Path target = directory.resolve(name);
        try (InputStream resource = NodeFiles.class.getResourceAsStream("node/" + name)) {
            if (resource == null) {
                throw new IOException(
                        "the library io.kvcluster:junit lacks " + name + "; build it with make java-client");
            }
            Files.copy(resource, target);
        }
        return target;
    }

    void delete() throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(each);
            }
        }
    }
}
