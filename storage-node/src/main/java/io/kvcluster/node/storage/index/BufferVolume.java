package io.kvcluster.node.storage.index;

import io.kvcluster.node.seams.Disk;
import java.io.File;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.mapdb.volume.ByteBufferVolSingle;

/** Presents a buffer to MapDB, so that all file access goes through {@link Disk}. A writable volume grows on the heap. */
final class BufferVolume extends ByteBufferVolSingle {
    private int length;

    /** Creates a read-only volume. */
    BufferVolume(ByteBuffer content) {
        super(true, content.capacity(), false);
        this.buffer = content;
        this.length = content.capacity();
    }

    /** Creates an empty, writable volume. */
    BufferVolume() {
        super(false, Integer.MAX_VALUE, false);
        this.buffer = ByteBuffer.allocate(0);
    }

    @Override
    public void ensureAvailable(long bytes) {
        length = Math.max(length, Math.toIntExact(bytes));
        if (length > buffer.capacity()) {
            buffer = ByteBuffer.wrap(Arrays.copyOf(buffer.array(), length));
        }
    }

    @Override
    public void truncate(long bytes) {
        length = (int) Math.min(length, bytes);
    }

    /** Returns the written bytes without the zeros that pad the last page. */
    ByteBuffer withoutPadding() {
        int end = length;
        while (buffer.get(end - 1) == 0) {
            end--;
        }
        return buffer.slice(0, end);
    }

    @Override
    public long length() {
        return length;
    }

    @Override
    public boolean isReadOnly() {
        return readOnly;
    }

    @Override
    public @Nullable File getFile() {
        return null;
    }

    @Override
    public boolean getFileLocked() {
        return false;
    }

    @Override
    public void sync() {}

    @Override
    public void close() {}
}
