package io.kvcluster.node.seams;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.random.RandomGenerator;

/**
 * Adds latency to a {@link SimulatedDisk}: each I/O call blocks its caller in virtual time. Every other page
 * of a file is in the page cache.
 */
public final class TimedDisk extends ForwardingDisk {
    private static final long CALL_NANOS = 5_000;
    private static final int PAGE_BYTES = 4_096;

    private final SimWorld world;
    private final RandomGenerator random;
    private long forceNanos = 200_000;
    private long powerCutAtNanos = Long.MAX_VALUE;

    public TimedDisk(SimWorld world, RandomGenerator random, SimulatedDisk disk) {
        super(disk);
        this.world = world;
        this.random = random;
        disk.enablePageCache();
    }

    /** Sets the mean fsync duration. Each fsync takes between 0.5 and 1.5 times this value. */
    public void forceNanos(long nanos) {
        forceNanos = nanos;
    }

    /** Schedules a power cut. An fsync that would complete after it never returns and makes nothing durable. */
    public void schedulePowerCut(long nanos) {
        powerCutAtNanos = world.nanos() + nanos;
    }

    /** Clears the scheduled power cut, after a restart or to cancel it. */
    public void cancelPowerCut() {
        powerCutAtNanos = Long.MAX_VALUE;
    }

    private void call() {
        world.elapse(CALL_NANOS);
    }

    private void force(Force force) throws IOException {
        long duration = forceNanos / 2 + random.nextLong(forceNanos);
        if (world.nanos() + duration > powerCutAtNanos) {
            throw new PowerCutDuringForce();
        }
        force.force();
        world.elapse(duration);
    }

    private interface Force {
        void force() throws IOException;
    }

    @Override
    public DiskFile create(String name, long length) throws IOException {
        call();
        return new TimedFile(real.create(name, length));
    }

    @Override
    public DiskFile open(String name) throws IOException {
        call();
        return new TimedFile(real.open(name));
    }

    @Override
    public void makeDirectory(String name) throws IOException {
        call();
        real.makeDirectory(name);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        call();
        real.rename(from, to);
    }

    @Override
    public void delete(String name) throws IOException {
        call();
        real.delete(name);
    }

    @Override
    public void syncDirectory(String name) throws IOException {
        force(() -> real.syncDirectory(name));
    }

    private final class TimedFile implements DiskFile {
        private final DiskFile file;

        private TimedFile(DiskFile file) {
            this.file = file;
        }

        @Override
        public int read(ByteBuffer into, long position) throws IOException {
            call();
            return file.read(into, position);
        }

        @Override
        public boolean readIfCached(ByteBuffer into, long position) {
            return position / PAGE_BYTES % 2 == 0 && file.readIfCached(into, position);
        }

        @Override
        public void write(ByteBuffer from, long position) throws IOException {
            call();
            file.write(from, position);
        }

        @Override
        public void force() throws IOException {
            TimedDisk.this.force(file::force);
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
            call();
            file.truncate(length);
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
