package io.kvcluster.node.seams;

import java.io.IOException;
import java.util.List;

/** The base of disks that inject faults. {@link #createSlowly} and {@link #createUnwritten} are not forwarded, so that they call {@link #create}. */
public abstract class ForwardingDisk implements Disk {
    protected final Disk real;

    protected ForwardingDisk(Disk real) {
        this.real = real;
    }

    @Override
    public DiskFile create(String name, long length) throws IOException {
        return real.create(name, length);
    }

    @Override
    public DiskFile open(String name) throws IOException {
        return real.open(name);
    }

    @Override
    public boolean exists(String name) throws IOException {
        return real.exists(name);
    }

    @Override
    public List<String> list(String directory) throws IOException {
        return real.list(directory);
    }

    @Override
    public void makeDirectory(String name) throws IOException {
        real.makeDirectory(name);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        real.rename(from, to);
    }

    @Override
    public void delete(String name) throws IOException {
        real.delete(name);
    }

    @Override
    public void syncDirectory(String name) throws IOException {
        real.syncDirectory(name);
    }

    @Override
    public AutoCloseable lock(String name) throws IOException {
        return real.lock(name);
    }

    @Override
    public long freeBytes() throws IOException {
        return real.freeBytes();
    }

    @Override
    public long totalBytes() throws IOException {
        return real.totalBytes();
    }
}
