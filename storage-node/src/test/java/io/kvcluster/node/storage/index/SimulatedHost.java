package io.kvcluster.node.storage.index;

import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.SimulatedEnvironment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/** Runs an index's background work in a simulated environment. */
final class SimulatedHost implements Index.Host {
    final SimulatedEnvironment environment;
    final List<RuntimeException> failures = new ArrayList<>();
    private final Disk disk;
    private final Loop loop;
    private final RunDirectory directory;

    SimulatedHost(Disk disk) throws IOException {
        this.disk = disk;
        this.environment = new SimulatedEnvironment(1, disk, "boot");
        this.loop = environment.newLoop("core", 1);
        disk.makeDirectory(RunDirectory.NAME);
        this.directory = new RunDirectory(disk, environment.newWorker("index-files", 1, 1_024));
    }

    void runOneTask() {
        loop.schedule(1, () -> {}); // A step needs something to run.
        environment.step();
    }

    void finishBackgroundWork() {
        environment.runFor(1);
    }

    @Override
    public Loop loop() {
        return loop;
    }

    @Override
    public Clock clock() {
        return environment.clock();
    }

    @Override
    public RunDirectory directory() {
        return directory;
    }

    @Override
    public long keys() {
        throw new UnsupportedOperationException("needed only while space is low");
    }

    @Override
    public boolean isLowOnSpace() {
        return false;
    }

    @Override
    public long freeBytes(boolean urgent) {
        try {
            return disk.freeBytes();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public void onCheckpointDue() {}

    @Override
    public void onRunsReplaced(boolean large) {}

    @Override
    public void onFailure(RuntimeException error) {
        failures.add(error);
    }
}
