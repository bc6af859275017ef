package io.kvcluster.node.seams;

import io.kvcluster.raft.Entry;
import java.io.IOException;
import java.util.List;
import java.util.function.IntConsumer;

/** Reports the size of every object that was stored. */
public record CountingArchive(Archive archive, IntConsumer uploadedBytes) implements Archive {
    @Override
    public void put(String name, byte[] content) throws IOException {
        archive.put(name, content);
        uploadedBytes.accept(content.length);
    }

    @Override
    public byte[] get(String name, long offset, int length) throws IOException {
        return archive.get(name, offset, length);
    }

    @Override
    public List<Entry> list(String folder, String after) throws IOException {
        return archive.list(folder, after);
    }

    @Override
    public List<String> folders(String parent) throws IOException {
        return archive.folders(parent);
    }

    @Override
    public void delete(String name) throws IOException {
        archive.delete(name);
    }
}
