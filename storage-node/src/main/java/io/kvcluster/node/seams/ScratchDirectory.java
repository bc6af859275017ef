package io.kvcluster.node.seams;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A private directory in the system's temporary directory. Closing it deletes it. */
public record ScratchDirectory(Path path) implements AutoCloseable {

    /** Also deletes what a killed process of the same owner has left behind. */
    public static ScratchDirectory create(String owner) throws IOException {
        FileDisk temporary = new FileDisk(Path.of(System.getProperty("java.io.tmpdir")));
        String prefix = "kv-warm-up-%08x-".formatted(owner.hashCode());
        for (String name : temporary.list("")) {
            if (name.startsWith(prefix)) {
                temporary.delete(name);
            }
        }
        return new ScratchDirectory(Files.createTempDirectory(temporary.path(""), prefix));
    }

    @Override
    public void close() throws IOException {
        new FileDisk(path).delete("");
    }
}
