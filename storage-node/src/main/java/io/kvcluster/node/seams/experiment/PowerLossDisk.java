package io.kvcluster.node.seams.experiment;

import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.ForwardingDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;

/**
 * A disk that can lose power. Killing a process leaves its writes in the page cache, so this disk keeps the previous contents of every range
 * that has not been forced, and restores them when the power is cut. Changes to directories and to closed files count as durable.
 */
final class PowerLossDisk extends ForwardingDisk {
    private final BooleanSupplier tracksWrites;
    /** Operations hold the read lock. A power cut takes the write lock and never releases it. */
    private final ReentrantReadWriteLock power = new ReentrantReadWriteLock();

    private final Set<TrackedFile> open = ConcurrentHashMap.newKeySet();

    /** @param tracksWrites while it is false, writes survive a power cut */
    PowerLossDisk(Disk real, BooleanSupplier tracksWrites) {
        super(real);
        this.tracksWrites = tracksWrites;
    }

    /** Discards the writes that were not forced. Every later operation of another thread blocks until the process is killed. */
    void cutPower() throws IOException {
        power.writeLock().lock();
        for (TrackedFile file : open) {
            file.discardUnforced();
        }
    }

    private interface Query<T> {
        T run() throws IOException;
    }

    private interface Change {
        void run() throws IOException;
    }

    private <T> T query(Query<T> query) throws IOException {
        power.readLock().lock();
        try {
            return query.run();
        } finally {
            power.readLock().unlock();
        }
    }

    private void change(Change change) throws IOException {
        query(() -> {
            change.run();
            return true;
        });
    }

    private DiskFile tracked(DiskFile file) {
        TrackedFile tracked = new TrackedFile(file);
        open.add(tracked);
        return tracked;
    }

    @Override
    public DiskFile create(String name, long length) throws IOException {
        return query(() -> tracked(real.create(name, length)));
    }

    @Override
    public DiskFile open(String name) throws IOException {
        return query(() -> tracked(real.open(name)));
    }

    @Override
    public void makeDirectory(String name) throws IOException {
        change(() -> real.makeDirectory(name));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        change(() -> real.rename(from, to));
    }

    @Override
    public void delete(String name) throws IOException {
        change(() -> real.delete(name));
    }

    @Override
    public void syncDirectory(String name) throws IOException {
        change(() -> real.syncDirectory(name));
    }

    /** The contents of a range and the length of its file before a write. */
    private record Undo(long position, ByteBuffer contents, long fileLength) {}

    private final class TrackedFile implements DiskFile {
        private final DiskFile file;
        /** Oldest first. Guarded by this. */
        private final List<Undo> unforced = new ArrayList<>();
        /** The number of writes that have been removed from {@link #unforced}. Guarded by this. */
        private long forced;

        TrackedFile(DiskFile file) {
            this.file = file;
        }

        @Override
        public int read(ByteBuffer into, long position) throws IOException {
            return query(() -> file.read(into, position));
        }

        @Override
        public void write(ByteBuffer from, long position) throws IOException {
            change(() -> {
                if (tracksWrites.getAsBoolean()) {
                    writeWithUndo(from, position);
                } else {
                    file.write(from, position);
                }
            });
        }

        private synchronized void writeWithUndo(ByteBuffer from, long position) throws IOException {
            ByteBuffer before = ByteBuffer.allocate(from.remaining());
            file.read(before, position);
            unforced.add(new Undo(position, before.flip(), file.length()));
            file.write(from, position);
        }

        /** Covers the writes that completed before it started, but not concurrent ones. */
        @Override
        public void force() throws IOException {
            change(() -> {
                long covered = written();
                file.force();
                markForced(covered);
            });
        }

        private synchronized long written() {
            return forced + unforced.size();
        }

        private synchronized void markForced(long covered) {
            if (covered > forced) {
                unforced.subList(0, (int) (covered - forced)).clear();
                forced = covered;
            }
        }

        synchronized void discardUnforced() throws IOException {
            for (Undo undo : unforced.reversed()) {
                file.write(undo.contents(), undo.position());
                if (file.length() > undo.fileLength()) {
                    file.truncate(undo.fileLength());
                }
            }
            markForced(written());
        }

        @Override
        public long length() throws IOException {
            return query(file::length);
        }

        @Override
        public Mapping map() throws IOException {
            return file.map();
        }

        @Override
        public void truncate(long length) throws IOException {
            change(() -> file.truncate(length));
        }

        @Override
        public void close() throws IOException {
            change(() -> {
                open.remove(this);
                file.close();
            });
        }
    }
}
