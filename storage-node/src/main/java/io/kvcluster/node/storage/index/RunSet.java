package io.kvcluster.node.storage.index;

import java.util.List;

/** Runs that together hold the content of an index, newest first. They stay on disk until the set is released. */
public final class RunSet {
    public static final RunSet EMPTY = new RunSet(List.of());

    private final List<Run> runs;

    RunSet(List<Run> runs) {
        this.runs = List.copyOf(runs);
        runs.forEach(Run::retain);
    }

    List<Run> runs() {
        return runs;
    }

    public List<RunFile> files() {
        return runs.stream().map(Run::file).toList();
    }

    /** Call once, on any thread. */
    public void release() {
        runs.forEach(Run::release);
    }

    /** Like {@link #release}, but leaves the files on disk for the next process. */
    public void releaseAndKeepFiles() {
        runs.forEach(Run::keepFile);
        release();
    }
}
