package io.kvcluster.node.seams.experiment;

import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.DiskFullException;
import io.kvcluster.node.seams.ForwardingDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * A disk with an injected limit on free space. It reports the limit and rejects file creation or growth beyond it. As
 * on a real disk, allocated space stays writable.
 */
final class FullDisk extends ForwardingDisk {
    private final Supplier<Faults> faults;

    FullDisk(Disk real, Supplier<Faults> faults) {
        super(real);
        this.faults = faults;
    }

    private void requireFreeSpace(String name, long bytes) throws DiskFullException {
        OptionalLong free = faults.get().freeBytes();
        if (free.isPresent() && bytes > free.getAsLong()) {
            throw new DiskFullException(name + ": no space for " + bytes + " bytes, " + free.getAsLong()
                    + " are left (experiment: disk.free-bytes)");
        }
    }

    @Override
    public DiskFile create(String name, long length) throws IOException {
        requireFreeSpace(name, length);
        return new GrowthChecked(name, real.create(name, length));
    }

    @Override
    public DiskFile open(String name) throws IOException {
        return new GrowthChecked(name, real.open(name));
    }

    @Override
    public long freeBytes() throws IOException {
        return Math.min(real.freeBytes(), faults.get().freeBytes().orElse(Long.MAX_VALUE));
    }

    private final class GrowthChecked implements DiskFile {
        private final String name;
        private final DiskFile file;

        GrowthChecked(String name, DiskFile file) {
            this.name = name;
            this.file = file;
        }

        @Override
        public int read(ByteBuffer into, long position) throws IOException {
            return file.read(into, position);
        }

        @Override
        public void write(ByteBuffer from, long position) throws IOException {
            if (faults.get().freeBytes().isPresent()) {
                requireFreeSpace(name, Math.max(0, position + from.remaining() - file.length()));
            }
            file.write(from, position);
        }

        @Override
        public void force() throws IOException {
            file.force();
        }

        @Override
        public long length() throws IOException {
            return file.length();
        }

        @Override
        public Mapping map() throws IOException {
            return file.map();
        }

        @Override
        public void truncate(long length) throws IOException {
            file.truncate(length);
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
