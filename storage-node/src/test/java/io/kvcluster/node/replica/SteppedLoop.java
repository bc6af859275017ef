package io.kvcluster.node.replica;

import io.kvcluster.node.seams.Loop;
import java.util.ArrayDeque;

/** Runs tasks only on demand, so that the time between posting and running a task can represent an fsync. */
public final class SteppedLoop implements Loop {
    final ArrayDeque<Runnable> tasks = new ArrayDeque<>();

    public void runAll() {
        while (!tasks.isEmpty()) {
            tasks.poll().run();
        }
    }

    @Override
    public boolean offer(Runnable task) {
        return tasks.add(task);
    }

    @Override
    public void post(Runnable task) {
        tasks.add(task);
    }

    @Override
    public Timer schedule(long nanos, Runnable task) {
        tasks.add(task);
        return () -> tasks.remove(task);
    }

    @Override
    public boolean isCurrent() {
        return true;
    }

    @Override
    public int depth() {
        return tasks.size();
    }
}
